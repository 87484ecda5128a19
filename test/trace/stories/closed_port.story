# ICMP says that the holder's port is closed: it is asked early, but as often as ever, and dead no sooner.
nodes 200 150
members on
at 0s start A B
at 3s say a forged message: the holder answers
at 3s unreachable B A
at 3500ms say a true one
at 3500ms kill A
at 3500ms unreachable B A
at 4s holders
----
[    0.337] A node B unknown -> alive: heartbeat received
[    0.337] A vip0 standby -> claiming: the VIP had no holder
[    0.441] B node A unknown -> alive: heartbeat received
[  150.437] A vip0 claiming -> holding: the VIP had no holder
[  150.437] A vip0 holder - -> A: the VIP had no holder
[  150.589] B vip0 holder - -> A: heartbeat received
# a forged message: the holder answers
[ 3000.000] B node A alive -> suspect: missed its heartbeat
[ 3000.511] B node A suspect -> alive: heartbeat received
# a true one
[ 3500.000] B node A alive -> suspect: missed its heartbeat
[ 3620.661] B node A suspect -> dead: no reply to 12 probes
[ 3620.661] B vip0 standby -> claiming (A): the holder stopped responding
[ 3620.761] B vip0 claiming -> holding (A): the holder stopped responding
[ 3620.761] B vip0 holder A -> B: the holder stopped responding
= vip0: B

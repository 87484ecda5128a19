# A datagram of the holder's former life is replayed: nothing changes.
nodes 200 150
members on
at 0s start A B
at 3s kill A
at 6s say replayed
at 6s replay A B
at 7s holders
----
[    0.337] A node B unknown -> alive: heartbeat received
[    0.337] A vip0 standby -> claiming: the VIP had no holder
[    0.441] B node A unknown -> alive: heartbeat received
[  150.437] A vip0 claiming -> holding: the VIP had no holder
[  150.437] A vip0 holder - -> A: the VIP had no holder
[  150.589] B vip0 holder - -> A: heartbeat received
[ 3075.703] B node A alive -> suspect: missed its heartbeat
[ 3120.703] B node A suspect -> dead: no reply to 12 probes
[ 3120.703] B vip0 standby -> claiming (A): the holder stopped responding
[ 3120.803] B vip0 claiming -> holding (A): the holder stopped responding
[ 3120.803] B vip0 holder A -> B: the holder stopped responding
# replayed
= vip0: B

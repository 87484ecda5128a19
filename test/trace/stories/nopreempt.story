# preempt = no: the preferred node returns and waits; it is the next one.
nodes 200 150 100
preempt off
at 0s start B C
at 3s start A
at 6s holders
at 6s kill B
at 7s holders
----
[  200.000] B vip0 standby -> claiming: the VIP had no holder
[  350.100] B vip0 claiming -> holding: the VIP had no holder
[  350.100] B vip0 holder - -> B: the VIP had no holder
[  350.349] C vip0 holder - -> B: heartbeat received
[ 3000.191] A vip0 holder - -> B: heartbeat received
= vip0: B
[ 6120.398] A vip0 standby -> claiming (B): the holder stopped responding
[ 6120.498] A vip0 claiming -> holding (B): the holder stopped responding
[ 6120.498] A vip0 holder B -> A: the holder stopped responding
[ 6120.624] C vip0 holder B -> A: the holder stopped responding
= vip0: A

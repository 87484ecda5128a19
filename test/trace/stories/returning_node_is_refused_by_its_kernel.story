# The preferred node is given the VIP and cannot add it: it says so, and the old holder takes it back at once.
nodes 200 150 100
at 0s start B C

at 3s start A
at 3s refuse A 1
at 3s mark
at 4s holders
at 4s gap
----
[  200.000] B vip0 standby -> claiming: the VIP had no holder
[  350.100] B vip0 claiming -> holding: the VIP had no holder
[  350.100] B vip0 holder - -> B: the VIP had no holder
[  350.349] C vip0 holder - -> B: heartbeat received
[ 3000.191] A vip0 holder - -> B: heartbeat received
[ 3000.408] A vip0 standby -> claiming (B): this node outranks the holder
[ 3005.760] B vip0 holding -> releasing (A): a higher-ranked node claims the VIP
[ 3005.820] B vip0 releasing -> standby (A): a higher-ranked node claims the VIP
[ 3006.026] A vip0 claiming -> fault: the kernel refused the address
[ 3006.196] B vip0 standby -> claiming: the VIP had no holder
[ 3006.499] B vip0 claiming -> holding: the VIP had no holder
= vip0: B
= no holder for 0.679 ms at most

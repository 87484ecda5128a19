# The preferred node returns: it asks the holder, the holder releases, no gap that anybody notices.
nodes 200 150 100
at 0s start B C
at 3s mark
at 3s start A
at 4s holders
at 4s dual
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
[ 3006.026] A vip0 claiming -> holding (B): this node outranks the holder
[ 3006.026] A vip0 holder B -> A: the holder handed the VIP over
[ 3006.196] B vip0 holder B -> A: a higher-ranked node claims the VIP
[ 3006.353] C vip0 holder B -> A: the holder handed the VIP over
= vip0: A
= two holders for 0.000 ms
= no holder for 0.206 ms at most

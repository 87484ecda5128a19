# Mode quorum, two nodes and a witness: the holder hears everybody and is heard by nobody.
nodes 200 150 100
mode quorum
witness C
start A B C
run 12000
mark
cut A > B
cut A > C
run 3000
holders
dual
gap
heal A B
heal A C
run 3000
holders
dual
----
[    0.447] B vip0 standby -> claiming: the VIP had no holder
[    0.538] A vip0 standby -> claiming: the VIP had no holder
[    0.860] B vip0 claiming -> standby: another node is elected
[10000.854] A vip0 claiming -> holding: the VIP had no holder
[10000.854] A vip0 holder - -> A: the VIP had no holder
[10000.964] C vip0 holder - -> A: heartbeat received
[10001.130] B vip0 holder - -> A: heartbeat received
[12071.007] B vip0 standby -> claiming (A): the holder stopped responding
[12091.192] A vip0 holding -> releasing: the quorum was lost
[12091.252] A vip0 releasing -> standby: the quorum was lost
[12151.671] B vip0 claiming -> holding (A): the holder stopped responding
[12151.671] B vip0 holder A -> B: the holder stopped responding
[12151.816] A vip0 holder A -> B: the quorum was lost
[12167.434] C vip0 holder A -> B: the holder stopped responding
= vip0: B
= two holders for 0.000 ms
= no holder for 60.419 ms at most
[15052.495] A vip0 standby -> claiming (B): this node outranks the holder
[15057.917] B vip0 holding -> releasing (A): a higher-ranked node claims the VIP
[15057.977] B vip0 releasing -> standby (A): a higher-ranked node claims the VIP
[15058.257] A vip0 claiming -> holding (B): this node outranks the holder
[15058.257] A vip0 holder B -> A: the holder handed the VIP over
[15058.373] C vip0 holder B -> A: the holder handed the VIP over
[15058.443] B vip0 holder B -> A: a higher-ranked node claims the VIP
= vip0: A
= two holders for 0.000 ms

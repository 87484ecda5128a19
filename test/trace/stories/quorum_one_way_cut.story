# Mode quorum, two nodes and a witness: the holder hears everybody and is heard by nobody.
nodes 200 150 100
mode quorum
witness C
at 0s start A B C
at 12s mark
at 12s cut A > B
at 12s cut A > C
at 15s holders
at 15s dual
at 15s gap
at 15s heal A B
at 15s heal A C
at 18s holders
at 18s dual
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

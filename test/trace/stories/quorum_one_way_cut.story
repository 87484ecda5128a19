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
[12071.162] B vip0 standby -> claiming (A): the holder stopped responding
[12091.196] A vip0 holding -> releasing: the quorum was lost
[12091.256] A vip0 releasing -> standby: the quorum was lost
[12164.084] B vip0 claiming -> holding (A): the holder stopped responding
[12164.084] B vip0 holder A -> B: the holder stopped responding
[12164.164] A vip0 holder A -> B: the quorum was lost
[12167.583] C vip0 holder A -> B: the holder stopped responding
= vip0: B
= two holders for 0.000 ms
= no holder for 72.827 ms at most
[15064.712] A vip0 standby -> claiming (B): this node outranks the holder
[15064.944] B vip0 holding -> releasing (A): a higher-ranked node claims the VIP
[15065.004] B vip0 releasing -> standby (A): a higher-ranked node claims the VIP
[15065.341] A vip0 claiming -> holding (B): this node outranks the holder
[15065.341] A vip0 holder B -> A: the holder handed the VIP over
[15065.435] B vip0 holder B -> A: a higher-ranked node claims the VIP
[15065.646] C vip0 holder B -> A: the holder handed the VIP over
= vip0: A
= two holders for 0.000 ms

# Mode quorum: the preferred node returns. The holder gives it its vote with the release.
nodes 200 150 100
mode quorum
at 0s start B C
at 13s mark
at 13s start A
at 14s holders
at 14s dual
at 14s gap
----
[  200.000] B vip0 standby -> claiming: the VIP had no holder
[10000.536] B vip0 claiming -> holding: the VIP had no holder
[10000.536] B vip0 holder - -> B: the VIP had no holder
[10000.595] C vip0 holder - -> B: heartbeat received
[13000.442] A vip0 holder - -> B: heartbeat received
[13000.714] A vip0 standby -> claiming (B): this node outranks the holder
[13006.199] B vip0 holding -> releasing (A): a higher-ranked node claims the VIP
[13006.259] B vip0 releasing -> standby (A): a higher-ranked node claims the VIP
[13006.790] A vip0 claiming -> holding (B): this node outranks the holder
[13006.790] A vip0 holder B -> A: the holder handed the VIP over
[13006.845] C vip0 holder B -> A: the holder handed the VIP over
[13007.030] B vip0 holder B -> A: a higher-ranked node claims the VIP
= vip0: A
= two holders for 0.000 ms
= no holder for 0.531 ms at most

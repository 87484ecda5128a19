# Mode quorum, and 20 ms to each other node: the preferred node returns. Its claim, the
# release with the holder's vote, the voters' answers: one and a half round trips, and the VIP is
# served by nobody for one of them.
nodes 200 150 100
mode quorum
at 0s start B C
at 0s delay 20ms
at 13s mark
at 13s start A
at 14s holders
at 14s dual
at 14s gap
----
[  200.000] B vip0 standby -> claiming: the VIP had no holder
[10040.100] B vip0 claiming -> holding: the VIP had no holder
[10040.100] B vip0 holder - -> B: the VIP had no holder
[10060.100] C vip0 holder - -> B: heartbeat received
[13040.000] A vip0 holder - -> B: heartbeat received
[13080.000] A vip0 standby -> claiming (B): this node outranks the holder
[13180.100] B vip0 holding -> releasing (A): a higher-ranked node claims the VIP
[13180.160] B vip0 releasing -> standby (A): a higher-ranked node claims the VIP
[13220.260] A vip0 claiming -> holding (B): this node outranks the holder
[13220.260] A vip0 holder B -> A: the holder handed the VIP over
[13240.260] B vip0 holder B -> A: a higher-ranked node claims the VIP
[13240.260] C vip0 holder B -> A: the holder handed the VIP over
= vip0: A
= two holders for 0.000 ms
= no holder for 40.100 ms at most

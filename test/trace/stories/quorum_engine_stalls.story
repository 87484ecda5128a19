# Mode quorum: the holder's engine is stalled for longer than the lease. Its keeper removes the address
# at the deadline; only then another one has the votes.
nodes 200 150 100
mode quorum
at 0s start A B C
at 12s mark
at 12s stall A 1500ms
at 16s holders
at 16s dual
at 16s gap
----
[    0.447] B vip0 standby -> claiming: the VIP had no holder
[    0.538] A vip0 standby -> claiming: the VIP had no holder
[    0.598] C vip0 standby -> claiming: the VIP had no holder
[    0.624] C vip0 claiming -> standby: another node is elected
[    0.860] B vip0 claiming -> standby: another node is elected
[10000.906] A vip0 claiming -> holding: the VIP had no holder
[10000.906] A vip0 holder - -> A: the VIP had no holder
[10000.966] B vip0 holder - -> A: heartbeat received
[10001.214] C vip0 holder - -> A: heartbeat received
[12071.106] B vip0 standby -> standby (A): the former holder's kernel may have the address
[12071.241] C vip0 standby -> standby (A): the former holder's kernel may have the address
[12180.070] B vip0 standby -> claiming (A): the holder stopped responding
[12180.356] B vip0 claiming -> holding (A): the holder stopped responding
[12180.356] B vip0 holder A -> B: the holder stopped responding
[12180.641] C vip0 holder A -> B: the holder stopped responding
[13500.000] A vip0 holding -> releasing: this node stalled and missed its own deadline
[13500.000] A vip0 holder A -> B: this node stalled and missed its own deadline
[13500.060] A vip0 releasing -> standby: this node stalled and missed its own deadline
[13500.423] A vip0 standby -> claiming (B): this node outranks the holder
[13506.216] B vip0 holding -> releasing (A): a higher-ranked node claims the VIP
[13506.276] B vip0 releasing -> standby (A): a higher-ranked node claims the VIP
[13506.567] A vip0 claiming -> holding (B): this node outranks the holder
[13506.567] A vip0 holder B -> A: the holder handed the VIP over
[13506.753] C vip0 holder B -> A: the holder handed the VIP over
[13506.828] B vip0 holder B -> A: a higher-ranked node claims the VIP
= vip0: A
= two holders for 0.000 ms
= no holder for 79.099 ms at most

# Mode quorum under 20 % loss: the holder asks again where no majority has answered, and keeps its lease.
nodes 200 150 100
mode quorum
at 0s start A B C
at 12s loss 20
at 12s mark
at 72s holders
at 72s dual
at 72s gap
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
= vip0: A
= two holders for 0.000 ms
= no holder for 0.000 ms at most

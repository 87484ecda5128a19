# Mode quorum, a long lease: the kernel of the elected node refuses. Its fault gives the votes back at once; nobody waits for the end of the lease.
nodes 200 150 100
mode quorum
lease 10s
at 0s start A B C
at 0s refuse A 1
at 20s mark
at 20s gap
at 20s holders
at 20s dual
----
[    0.447] B vip0 standby -> claiming: the VIP had no holder
[    0.538] A vip0 standby -> claiming: the VIP had no holder
[    0.598] C vip0 standby -> claiming: the VIP had no holder
[    0.624] C vip0 claiming -> standby: another node is elected
[    0.860] B vip0 claiming -> standby: another node is elected
[10000.906] A vip0 claiming -> fault: the kernel refused the address
[10000.966] B vip0 standby -> claiming: the VIP had no holder
[10151.066] B vip0 claiming -> holding: the VIP had no holder
[10151.066] B vip0 holder - -> B: the VIP had no holder
[10151.250] C vip0 holder - -> B: heartbeat received
[10151.322] A vip0 holder - -> B: heartbeat received
= no holder for 0.000 ms at most
= vip0: B
= two holders for 0.000 ms

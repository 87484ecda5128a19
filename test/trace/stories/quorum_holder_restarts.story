# Mode quorum: the daemon of the holder is restarted at once. What its former incarnation was promised has
# to run out: that one could still run, on a machine that was cloned.
nodes 200 150 100
mode quorum
at 0s start A B C
at 12s mark
at 12s vanish A
at 12s start A
at 14s holders
at 14s dual
at 14s gap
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
[12000.525] B vip0 standby -> claiming (A): the VIP had no holder
[12000.540] B vip0 claiming -> standby: another node is elected
[12000.666] A vip0 standby -> claiming: the VIP had no holder
[12152.669] A vip0 claiming -> holding: the VIP had no holder
[12152.669] A vip0 holder - -> A: the VIP had no holder
= vip0: A
= two holders for 0.000 ms
= no holder for 152.669 ms at most

# Mode quorum: the holder is told to stop. Its vote goes to the next with the release.
nodes 200 150 100
mode quorum
at 0s start A B C
at 12s mark
at 12s stop A
at 13s holders
at 13s dual
at 13s gap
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
[12000.000] A vip0 holding -> releasing (B): this node is shutting down
[12000.060] A vip0 releasing -> standby (B): this node is shutting down
[12000.201] B vip0 standby -> claiming (A): the holder shut down cleanly
[12000.867] B vip0 claiming -> holding (A): the holder shut down cleanly
[12000.867] B vip0 holder A -> B: the holder shut down cleanly
[12001.098] A vip0 holder A -> B: this node is shutting down
[12001.197] C vip0 holder A -> B: the holder shut down cleanly
[12015.060] A stopped
= vip0: B
= two holders for 0.000 ms
= no holder for 0.807 ms at most

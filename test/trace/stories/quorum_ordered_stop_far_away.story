# Mode quorum, and 20 ms to each other node: the holder stops. Release, question, answer: the
# next holds one and a half round trips behind the release.
nodes 200 150 100
mode quorum
at 0s start A B C
at 0s delay 20ms
at 12s mark
at 12s stop A
at 13s holders
at 13s dual
at 13s gap
----
[   60.000] B vip0 standby -> claiming: the VIP had no holder
[   60.000] C vip0 standby -> claiming: the VIP had no holder
[   60.000] A vip0 standby -> claiming: the VIP had no holder
[   80.000] C vip0 claiming -> standby: another node is elected
[   80.000] B vip0 claiming -> standby: another node is elected
[10080.100] A vip0 claiming -> holding: the VIP had no holder
[10080.100] A vip0 holder - -> A: the VIP had no holder
[10100.100] B vip0 holder - -> A: heartbeat received
[10100.100] C vip0 holder - -> A: heartbeat received
[12000.000] A vip0 holding -> releasing (B): this node is shutting down
[12000.060] A vip0 releasing -> standby (B): this node is shutting down
[12020.000] B vip0 standby -> claiming (A): the holder handed the VIP over
[12060.060] A stopped
[12060.100] B vip0 claiming -> holding (A): the holder handed the VIP over
[12060.100] B vip0 holder A -> B: the holder shut down cleanly
[12080.100] C vip0 holder A -> B: the holder shut down cleanly
= vip0: B
= two holders for 0.000 ms
= no holder for 60.040 ms at most

# Mode quorum, two nodes and a witness: the holder is cut off from one, then from the other. The second
# has to wait until the witness is free, and asks exactly then.
nodes 200 100 50
mode quorum
witness C
at 0s start A B C
at 12s cut A B
at 13s mark
at 13s cut A C
at 15s holders
at 15s dual
at 15s gap
----
[    0.447] B vip0 standby -> claiming: the VIP had no holder
[    0.538] A vip0 standby -> claiming: the VIP had no holder
[    0.860] B vip0 claiming -> standby: another node is elected
[10000.854] A vip0 claiming -> holding: the VIP had no holder
[10000.854] A vip0 holder - -> A: the VIP had no holder
[10000.964] C vip0 holder - -> A: heartbeat received
[10001.130] B vip0 holder - -> A: heartbeat received
[13071.160] B vip0 standby -> claiming (A): the holder stopped responding
[13222.065] A vip0 holding -> releasing: the quorum was lost
[13222.125] A vip0 releasing -> standby: the quorum was lost
[13222.125] A vip0 standby -> claiming: the VIP had no holder
[13301.955] B vip0 claiming -> holding (A): the holder stopped responding
[13301.955] B vip0 holder A -> B: the holder stopped responding
[13302.113] C vip0 holder A -> B: the holder stopped responding
[13372.125] A vip0 claiming -> standby: no majority voted for this node
[13472.125] A vip0 holder A -> -: no majority voted for this node
= vip0: B
= two holders for 0.000 ms
= no holder for 79.830 ms at most

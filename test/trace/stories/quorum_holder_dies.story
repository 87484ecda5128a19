# Mode quorum, two nodes and a witness: the holder's node dies; its lease has to run out first.
nodes 200 100 50
mode quorum
witness C
at 0s start A B C
at 14030ms say the holder dies
at 14030ms mark
at 14030ms kill A
at 16030ms holders
at 16030ms dual
at 16030ms gap
----
[    0.447] B vip0 standby -> claiming: the VIP had no holder
[    0.538] A vip0 standby -> claiming: the VIP had no holder
[    0.860] B vip0 claiming -> standby: another node is elected
[10000.854] A vip0 claiming -> holding: the VIP had no holder
[10000.854] A vip0 holder - -> A: the VIP had no holder
[10000.964] C vip0 holder - -> A: heartbeat received
[10001.130] B vip0 holder - -> A: heartbeat received
# the holder dies
[14170.990] B vip0 standby -> claiming (A): the holder stopped responding
[14251.393] B vip0 claiming -> holding (A): the holder stopped responding
[14251.393] B vip0 holder A -> B: the holder stopped responding
[14267.289] C vip0 holder A -> B: the holder stopped responding
= vip0: B
= two holders for 0.000 ms
= no holder for 221.393 ms at most

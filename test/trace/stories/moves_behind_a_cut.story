# B and C are separated. Before either has missed a heartbeat of the other one, C gets well and the VIP
# goes to it: B knows nothing of that but by those who hear both.
nodes 200 150 180 100
checked
at 0s start A B C D
at 0s unhealthy C
at 3s cut B C
at 3050ms healthy C
at 3100ms drain A
at 3200ms holders
at 3200ms dual
at 3200ms say B gets well a moment later: it does not know that anybody holds the VIP, and is told at once
at 3200ms heal B C
at 3200ms undrain A
at 3200ms unhealthy B
at 3200ms unhealthy C
at 7800ms cut B C
at 7850ms healthy C
at 7870ms drain A
at 7970ms healthy B
at 8070ms holders
at 8070ms dual
----
[    0.000] A check0 unknown -> ok: the check passed
[    0.000] B check0 unknown -> ok: the check passed
[    0.000] C check0 unknown -> ok: the check passed
[    0.000] D check0 unknown -> ok: the check passed
[    0.000] C check0 ok -> failed: the check failed
[    0.461] A vip0 standby -> claiming: the VIP had no holder
[  150.561] A vip0 claiming -> holding: the VIP had no holder
[  150.561] A vip0 holder - -> A: the VIP had no holder
[  150.697] B vip0 holder - -> A: heartbeat received
[  150.844] D vip0 holder - -> A: heartbeat received
[  150.867] C vip0 holder - -> A: heartbeat received
[ 3050.000] C check0 failed -> ok: the check passed
[ 3100.135] B vip0 standby -> claiming (A): the holder is drained
[ 3100.180] C vip0 standby -> claiming (A): the holder is drained
[ 3100.452] B vip0 claiming -> standby: another node is elected
[ 3105.348] A vip0 holding -> releasing (C): a higher-ranked node claims the VIP
[ 3105.408] A vip0 releasing -> standby (C): a higher-ranked node claims the VIP
[ 3105.762] C vip0 claiming -> holding (A): the holder is drained
[ 3105.762] C vip0 holder A -> C: the holder handed the VIP over
[ 3105.932] A vip0 holder A -> C: a higher-ranked node claims the VIP
[ 3106.067] D vip0 holder A -> C: the holder handed the VIP over
[ 3106.149] B vip0 holder A -> C: the holder handed the VIP over
= vip0: C
= two holders for 0.000 ms
# B gets well a moment later: it does not know that anybody holds the VIP, and is told at once
[ 3200.000] A vip0 standby -> claiming (C): this node outranks the holder
[ 3200.000] B check0 ok -> failed: the check failed
[ 3200.000] C check0 ok -> failed: the check failed
[ 3205.475] C vip0 holding -> releasing (A): a higher-ranked node claims the VIP
[ 3205.535] C vip0 releasing -> standby (A): a higher-ranked node claims the VIP
[ 3205.943] A vip0 claiming -> holding (C): this node outranks the holder
[ 3205.943] A vip0 holder C -> A: the holder handed the VIP over
[ 3206.094] D vip0 holder C -> A: the holder handed the VIP over
[ 3206.139] C vip0 holder C -> A: a higher-ranked node claims the VIP
[ 3206.269] B vip0 holder C -> A: the holder handed the VIP over
[ 7850.000] C check0 failed -> ok: the check passed
[ 7870.308] C vip0 standby -> claiming (A): the holder is drained
[ 7875.348] A vip0 holding -> releasing (C): a higher-ranked node claims the VIP
[ 7875.408] A vip0 releasing -> standby (C): a higher-ranked node claims the VIP
[ 7875.720] C vip0 claiming -> holding (A): the holder is drained
[ 7875.720] C vip0 holder A -> C: the holder handed the VIP over
[ 7875.826] D vip0 holder A -> C: the holder handed the VIP over
[ 7876.025] A vip0 holder A -> C: a higher-ranked node claims the VIP
[ 7935.229] B vip0 holder A -> C: the holder handed the VIP over
[ 7970.000] B check0 failed -> ok: the check passed
= vip0: C
= two holders for 0.000 ms

# Both are unfit, and the lower holds it. The other is healthy again: it claims at that very moment, not with its next beat.
nodes 200 150
checked
at 0s start A B
at 3s unhealthy A
at 3100ms unhealthy B
at 6100ms holders
at 6100ms mark
at 6100ms say A is healthy again
at 6100ms healthy A
at 6200ms holders
at 6200ms gap
----
[    0.000] A check0 unknown -> ok: the check passed
[    0.000] B check0 unknown -> ok: the check passed
[    0.233] A vip0 standby -> claiming: the VIP had no holder
[  150.333] A vip0 claiming -> holding: the VIP had no holder
[  150.333] A vip0 holder - -> A: the VIP had no holder
[  150.485] B vip0 holder - -> A: heartbeat received
[ 3000.000] A check0 ok -> failed: the check failed
[ 3000.366] B vip0 standby -> claiming (A): the holder is unhealthy
[ 3005.257] A vip0 holding -> releasing (B): a higher-ranked node claims the VIP
[ 3005.317] A vip0 releasing -> standby (B): a higher-ranked node claims the VIP
[ 3005.527] B vip0 claiming -> holding (A): the holder is unhealthy
[ 3005.527] B vip0 holder A -> B: the holder handed the VIP over
[ 3005.751] A vip0 holder A -> B: a higher-ranked node claims the VIP
[ 3100.000] B check0 ok -> failed: the check failed
= vip0: B
# A is healthy again
[ 6100.000] A check0 failed -> ok: the check passed
[ 6100.100] A vip0 standby -> claiming (B): the holder is unhealthy
[ 6105.536] B vip0 holding -> releasing (A): a higher-ranked node claims the VIP
[ 6105.596] B vip0 releasing -> standby (A): a higher-ranked node claims the VIP
[ 6106.029] A vip0 claiming -> holding (B): the holder is unhealthy
[ 6106.029] A vip0 holder B -> A: the holder handed the VIP over
[ 6106.248] B vip0 holder B -> A: a higher-ranked node claims the VIP
= vip0: A
= no holder for 0.432 ms at most

# A holder that is not healthy hands over; when all are unhealthy, it stays where it is.
nodes 200 150 100
checked
at 0s start A B C
at 3s mark
at 3s unhealthy A
at 3500ms holders
at 3500ms unhealthy B
at 4s unhealthy C
at 4500ms holders
at 4500ms healthy B
at 5s holders
at 5s dual
at 5s gap
----
[    0.000] A check0 unknown -> ok: the check passed
[    0.000] B check0 unknown -> ok: the check passed
[    0.000] C check0 unknown -> ok: the check passed
[    0.447] A vip0 standby -> claiming: the VIP had no holder
[  150.547] A vip0 claiming -> holding: the VIP had no holder
[  150.547] A vip0 holder - -> A: the VIP had no holder
[  150.859] C vip0 holder - -> A: heartbeat received
[  150.896] B vip0 holder - -> A: heartbeat received
[ 3000.000] A check0 ok -> failed: the check failed
[ 3000.174] B vip0 standby -> claiming (A): the holder is unhealthy
[ 3005.409] A vip0 holding -> releasing (B): a higher-ranked node claims the VIP
[ 3005.469] A vip0 releasing -> standby (B): a higher-ranked node claims the VIP
[ 3005.676] B vip0 claiming -> holding (A): the holder is unhealthy
[ 3005.676] B vip0 holder A -> B: the holder handed the VIP over
[ 3005.803] C vip0 holder A -> B: the holder handed the VIP over
[ 3005.899] A vip0 holder A -> B: a higher-ranked node claims the VIP
= vip0: B
[ 3500.000] B check0 ok -> failed: the check failed
[ 3500.401] C vip0 standby -> claiming (B): the holder is unhealthy
[ 3505.377] B vip0 holding -> releasing (C): a higher-ranked node claims the VIP
[ 3505.437] B vip0 releasing -> standby (C): a higher-ranked node claims the VIP
[ 3505.595] C vip0 claiming -> holding (B): the holder is unhealthy
[ 3505.595] C vip0 holder B -> C: the holder handed the VIP over
[ 3505.806] A vip0 holder B -> C: the holder handed the VIP over
[ 3505.914] B vip0 holder B -> C: a higher-ranked node claims the VIP
[ 4000.000] C check0 ok -> failed: the check failed
= vip0: C
[ 4500.000] B check0 failed -> ok: the check passed
[ 4500.100] B vip0 standby -> claiming (C): the holder is unhealthy
[ 4505.434] C vip0 holding -> releasing (B): a higher-ranked node claims the VIP
[ 4505.494] C vip0 releasing -> standby (B): a higher-ranked node claims the VIP
[ 4505.833] B vip0 claiming -> holding (C): the holder is unhealthy
[ 4505.833] B vip0 holder C -> B: the holder handed the VIP over
[ 4506.010] A vip0 holder C -> B: the holder handed the VIP over
[ 4506.135] C vip0 holder C -> B: a higher-ranked node claims the VIP
= vip0: B
= two holders for 0.000 ms
= no holder for 0.339 ms at most

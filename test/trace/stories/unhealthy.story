# A holder that is not healthy hands over; when all are unhealthy, it stays where it is.
nodes 200 150 100
checked
start A B C
run 3000
mark
condition A unhealthy
run 500
holders
condition B unhealthy
run 500
condition C unhealthy
run 500
holders
condition B healthy
run 500
holders
dual
gap
----
[    0.000] A check0 unknown -> ok: the check passes
[    0.000] B check0 unknown -> ok: the check passes
[    0.000] C check0 unknown -> ok: the check passes
[    0.447] A vip0 standby -> claiming: nobody held it
[  150.547] A vip0 claiming -> holding: nobody held it
[  150.547] A vip0 holder - -> A: nobody held it
[  150.859] C vip0 holder - -> A: heard from it
[  150.896] B vip0 holder - -> A: heard from it
[ 3000.000] A check0 ok -> failed: the check fails
[ 3000.174] B vip0 standby -> claiming (A): the holder is not healthy
[ 3000.459] A vip0 holding -> releasing (B): a preferred node claims it
[ 3000.519] A vip0 releasing -> standby (B): a preferred node claims it
[ 3000.897] B vip0 claiming -> holding (A): the holder is not healthy
[ 3000.897] B vip0 holder A -> B: the holder handed it over
[ 3001.021] C vip0 holder A -> B: the holder handed it over
[ 3001.232] A vip0 holder A -> B: a preferred node claims it
= vip0: B
[ 3500.000] B check0 ok -> failed: the check fails
[ 3500.359] C vip0 standby -> claiming (B): the holder is not healthy
[ 3500.659] B vip0 holding -> releasing (C): a preferred node claims it
[ 3500.719] B vip0 releasing -> standby (C): a preferred node claims it
[ 3501.130] C vip0 claiming -> holding (B): the holder is not healthy
[ 3501.130] C vip0 holder B -> C: the holder handed it over
[ 3501.187] B vip0 holder B -> C: a preferred node claims it
[ 3501.392] A vip0 holder B -> C: the holder handed it over
[ 4000.000] C check0 ok -> failed: the check fails
= vip0: C
[ 4500.000] B check0 failed -> ok: the check passes
[ 4500.100] B vip0 standby -> claiming (C): the holder is not healthy
[ 4500.217] C vip0 holding -> releasing (B): a preferred node claims it
[ 4500.277] C vip0 releasing -> standby (B): a preferred node claims it
[ 4500.535] B vip0 claiming -> holding (C): the holder is not healthy
[ 4500.535] B vip0 holder C -> B: the holder handed it over
[ 4500.790] A vip0 holder C -> B: the holder handed it over
[ 4500.865] C vip0 holder C -> B: a preferred node claims it
= vip0: B
= two holders for 0.000 ms
= no holder for 0.410 ms at most

# Both are unfit, and the lower holds it. The other is healthy again: it claims at that very moment, not with its next beat.
nodes 200 150
checked
start A B
run 3000
condition A unhealthy
run 100
condition B unhealthy
run 3000
holders
mark
say A is healthy again
condition A healthy
run 100
holders
gap
----
[    0.000] A check0 unknown -> ok: the check passes
[    0.000] B check0 unknown -> ok: the check passes
[    0.233] A vip0 standby -> claiming: nobody held it
[  150.333] A vip0 claiming -> holding: nobody held it
[  150.333] A vip0 holder - -> A: nobody held it
[  150.485] B vip0 holder - -> A: heard from it
[ 3000.000] A check0 ok -> failed: the check fails
[ 3000.366] B vip0 standby -> claiming (A): the holder is not healthy
[ 3000.619] A vip0 holding -> releasing (B): a preferred node claims it
[ 3000.679] A vip0 releasing -> standby (B): a preferred node claims it
[ 3000.863] B vip0 claiming -> holding (A): the holder is not healthy
[ 3000.863] B vip0 holder A -> B: the holder handed it over
[ 3001.049] A vip0 holder A -> B: a preferred node claims it
[ 3100.000] B check0 ok -> failed: the check fails
= vip0: B
# A is healthy again
[ 6100.000] A check0 failed -> ok: the check passes
[ 6100.100] A vip0 standby -> claiming (B): the holder is not healthy
[ 6100.383] B vip0 holding -> releasing (A): a preferred node claims it
[ 6100.443] B vip0 releasing -> standby (A): a preferred node claims it
[ 6100.640] A vip0 claiming -> holding (B): the holder is not healthy
[ 6100.640] A vip0 holder B -> A: the holder handed it over
[ 6100.829] B vip0 holder B -> A: a preferred node claims it
= vip0: A
= no holder for 0.197 ms at most

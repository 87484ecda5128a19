# B and C are separated. Before either has missed a heartbeat of the other one, C gets well and the VIP
# goes to it: B knows nothing of that but by those who hear both.
nodes 200 150 180 100
checked
start A B C D
condition C unhealthy
run 3000
cut B C
run 50
condition C healthy
run 50
condition A drained
run 100
holders
dual
say B gets well a moment later: it does not know that anybody holds the VIP, and is told at once
heal B C
condition A healthy
condition B unhealthy
condition C unhealthy
run 4600
cut B C
run 50
condition C healthy
run 20
condition A drained
run 100
condition B healthy
run 100
holders
dual
----
[    0.000] A check0 unknown -> ok: the check passes
[    0.000] B check0 unknown -> ok: the check passes
[    0.000] C check0 unknown -> ok: the check passes
[    0.000] D check0 unknown -> ok: the check passes
[    0.000] C check0 ok -> failed: the check fails
[    0.461] A vip0 standby -> claiming: nobody held it
[  150.561] A vip0 claiming -> holding: nobody held it
[  150.561] A vip0 holder - -> A: nobody held it
[  150.697] B vip0 holder - -> A: heard from it
[  150.844] D vip0 holder - -> A: heard from it
[  150.867] C vip0 holder - -> A: heard from it
[ 3050.000] C check0 failed -> ok: the check passes
[ 3100.135] B vip0 standby -> claiming (A): the holder is drained
[ 3100.180] C vip0 standby -> claiming (A): the holder is drained
[ 3100.237] A vip0 holding -> releasing (C): a preferred node claims it
[ 3100.297] A vip0 releasing -> standby (C): a preferred node claims it
[ 3100.459] C vip0 claiming -> holding (A): the holder is drained
[ 3100.459] C vip0 holder A -> C: the holder handed it over
[ 3100.642] B vip0 claiming -> holding (A): the holder is drained
[ 3100.642] B vip0 holding -> releasing (C): a preferred node claims it
[ 3100.642] B vip0 holder A -> B: the holder handed it over
[ 3100.673] A vip0 holder A -> C: a preferred node claims it
[ 3100.702] B vip0 releasing -> standby (C): a preferred node claims it
[ 3100.734] D vip0 holder A -> C: the holder handed it over
[ 3100.795] B vip0 holder B -> C: a preferred node claims it
[ 3100.977] C vip0 rival B -> -: a node that was not heard has released it to this one
= vip0: C
= two holders for 0.060 ms
# B gets well a moment later: it does not know that anybody holds the VIP, and is told at once
[ 3200.000] A vip0 standby -> claiming (C): this node is preferred to the holder
[ 3200.000] B check0 ok -> failed: the check fails
[ 3200.000] C check0 ok -> failed: the check fails
[ 3200.269] C vip0 holding -> releasing (A): a preferred node claims it
[ 3200.329] C vip0 releasing -> standby (A): a preferred node claims it
[ 3200.773] A vip0 claiming -> holding (C): this node is preferred to the holder
[ 3200.773] A vip0 holder C -> A: the holder handed it over
[ 3200.880] D vip0 holder C -> A: the holder handed it over
[ 3200.967] B vip0 holder C -> A: the holder handed it over
[ 3200.985] C vip0 holder C -> A: a preferred node claims it
[ 7850.000] C check0 failed -> ok: the check passes
[ 7870.269] C vip0 standby -> claiming (A): the holder is drained
[ 7870.390] A vip0 holding -> releasing (C): a preferred node claims it
[ 7870.450] A vip0 releasing -> standby (C): a preferred node claims it
[ 7870.626] C vip0 claiming -> holding (A): the holder is drained
[ 7870.626] C vip0 holder A -> C: the holder handed it over
[ 7870.809] D vip0 holder A -> C: the holder handed it over
[ 7870.882] A vip0 holder A -> C: a preferred node claims it
[ 7970.000] B check0 failed -> ok: the check passes
[ 7970.000] B vip0 standby -> claiming (A): nobody held it
[ 7970.100] B vip0 claiming -> holding (A): nobody held it
[ 7970.100] B vip0 holder A -> B: the holder handed it over
[ 7970.171] B vip0 rival - -> C: another node holds it too
[ 7970.171] B vip0 holding -> releasing (C): a preferred node holds it too
[ 7970.171] B vip0 holder B -> C: a preferred node holds it too
[ 7970.231] B vip0 releasing -> standby (C): a preferred node holds it too
[ 7970.522] C vip0 rival - -> B: another node holds it too
[ 7971.186] C vip0 rival B -> -: no other node holds it any more
= vip0: C
= two holders for 0.191 ms

# A worker cannot see its own drain; the managers say it. C is the worker, A and B are managers.
nodes 150 100 200
docker
at 0s start A B C
at 0s swarm A 10
at 0s swarm B 10
at 0s swarm C worker
at 4s holders
at 4s say C is drained, and A sees it first
at 4s swarm A 12 C=drain
at 4800ms swarm B 12 C=drain
at 5800ms holders
at 5800ms say A, whose word it was, dies; B says the same
at 5800ms kill A
at 8800ms holders
at 8800ms say nobody knows any more, and C stays drained
at 8800ms swarm B worker
at 11800ms say it is made active, and B knows it again
at 11800ms swarm B 15
at 14800ms holders
at 14800ms say the index decides, not who speaks last
at 14800ms start A
at 14800ms swarm A 14 C=drain
at 20800ms holders
at 20800ms say a manager that is drained sees it itself
at 20800ms swarm A 15
at 26800ms swarm C 20 C=drain
at 27800ms holders
at 27800ms say and in no swarm nobody is drained
at 27800ms swarm C none
at 28800ms holders
----
[    0.000] A check0 unknown -> ok: the check passed
[    0.000] B check0 unknown -> ok: the check passed
[    0.000] C check0 unknown -> ok: the check passed
[    0.556] C vip0 standby -> claiming: the VIP had no holder
[  150.656] C vip0 claiming -> holding: the VIP had no holder
[  150.656] C vip0 holder - -> C: the VIP had no holder
[  150.875] A vip0 holder - -> C: heartbeat received
[  150.922] B vip0 holder - -> C: heartbeat received
= vip0: C
# C is drained, and A sees it first
[ 4000.254] C swarm active -> drain (A): drained in the swarm
[ 4000.453] A vip0 standby -> claiming (C): the holder is drained
[ 4005.608] C vip0 holding -> releasing (A): a higher-ranked node claims the VIP
[ 4005.668] C vip0 releasing -> standby (A): a higher-ranked node claims the VIP
[ 4006.087] A vip0 claiming -> holding (C): the holder is drained
[ 4006.087] A vip0 holder C -> A: the holder handed the VIP over
[ 4006.138] B vip0 holder C -> A: the holder handed the VIP over
[ 4006.389] C vip0 holder C -> A: a higher-ranked node claims the VIP
= vip0: A
# A, whose word it was, dies; B says the same
[ 5876.177] B vip0 standby -> claiming (A): the holder stopped responding
[ 5876.277] B vip0 claiming -> holding (A): the holder stopped responding
[ 5876.277] B vip0 holder A -> B: the holder stopped responding
[ 5876.327] C vip0 holder A -> B: the holder stopped responding
= vip0: B
# nobody knows any more, and C stays drained
# it is made active, and B knows it again
[11800.242] C swarm drain -> active (B): active in the swarm again
[11800.242] C vip0 standby -> claiming (B): this node outranks the holder
[11805.778] B vip0 holding -> releasing (C): a higher-ranked node claims the VIP
[11805.838] B vip0 releasing -> standby (C): a higher-ranked node claims the VIP
[11806.015] C vip0 claiming -> holding (B): this node outranks the holder
[11806.015] C vip0 holder B -> C: the holder handed the VIP over
[11806.075] B vip0 holder B -> C: a higher-ranked node claims the VIP
= vip0: C
# the index decides, not who speaks last
[14800.000] A check0 unknown -> ok: the check passed
[14800.446] A vip0 holder - -> C: heartbeat received
= vip0: C
# a manager that is drained sees it itself
[26800.000] C swarm active -> drain (C): drained in the swarm
[26800.114] A vip0 standby -> claiming (C): the holder is drained
[26805.409] C vip0 holding -> releasing (A): a higher-ranked node claims the VIP
[26805.469] C vip0 releasing -> standby (A): a higher-ranked node claims the VIP
[26805.639] A vip0 claiming -> holding (C): the holder is drained
[26805.639] A vip0 holder C -> A: the holder handed the VIP over
[26805.810] C vip0 holder C -> A: a higher-ranked node claims the VIP
[26805.922] B vip0 holder C -> A: the holder handed the VIP over
= vip0: A
# and in no swarm nobody is drained
[27800.000] C swarm drain -> unknown (-): no longer in a swarm
[27800.000] C vip0 standby -> claiming (A): this node outranks the holder
[27805.522] A vip0 holding -> releasing (C): a higher-ranked node claims the VIP
[27805.582] A vip0 releasing -> standby (C): a higher-ranked node claims the VIP
[27805.925] C vip0 claiming -> holding (A): this node outranks the holder
[27805.925] C vip0 holder A -> C: the holder handed the VIP over
[27806.163] B vip0 holder A -> C: the holder handed the VIP over
[27806.235] A vip0 holder A -> C: a higher-ranked node claims the VIP
= vip0: C

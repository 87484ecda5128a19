# A paused node comes after the active ones and before the drained ones.
nodes 200 150 100
docker
at 0s start A B C
at 0s swarm A 10
at 0s swarm B worker
at 0s swarm C worker
at 4s holders
at 4s swarm A 11 A=pause
at 5s holders
at 5s say the active ones go
at 5s kill B C
at 6s holders
at 6s say one that is drained is no better
at 6s start B
at 6s swarm B 12 A=pause B=drain
at 12s holders
----
[    0.000] A check0 unknown -> ok: the check passed
[    0.000] B check0 unknown -> ok: the check passed
[    0.000] C check0 unknown -> ok: the check passed
[    0.419] A vip0 standby -> claiming: the VIP had no holder
[  150.519] A vip0 claiming -> holding: the VIP had no holder
[  150.519] A vip0 holder - -> A: the VIP had no holder
[  150.759] C vip0 holder - -> A: heartbeat received
[  150.831] B vip0 holder - -> A: heartbeat received
= vip0: A
[ 4000.000] A swarm active -> pause (A): paused in the swarm
[ 4000.259] B vip0 standby -> claiming (A): this node outranks the holder
[ 4005.420] A vip0 holding -> releasing (B): a higher-ranked node claims the VIP
[ 4005.480] A vip0 releasing -> standby (B): a higher-ranked node claims the VIP
[ 4005.843] B vip0 claiming -> holding (A): this node outranks the holder
[ 4005.843] B vip0 holder A -> B: the holder handed the VIP over
[ 4006.054] A vip0 holder A -> B: a higher-ranked node claims the VIP
[ 4006.162] C vip0 holder A -> B: the holder handed the VIP over
= vip0: B
# the active ones go
[ 5076.081] A vip0 standby -> claiming (B): the holder stopped responding
[ 5076.181] A vip0 claiming -> holding (B): the holder stopped responding
[ 5076.181] A vip0 holder B -> A: the holder stopped responding
= vip0: A
# one that is drained is no better
[ 6000.000] B swarm unknown -> drain (B): drained in the swarm
[ 6000.000] B check0 unknown -> ok: the check passed
[ 6000.191] B vip0 holder - -> A: heartbeat received
= vip0: A

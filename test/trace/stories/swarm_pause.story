# A paused node comes after the active ones and before the drained ones.
nodes 200 150 100
docker
start A B C
swarm A 10
swarm B worker
swarm C worker
run 4000
holders
swarm A 11 A=pause
run 1000
holders
say the active ones go
crash B C
run 1000
holders
say one that is drained is no better
start B
swarm B 12 A=pause B=drain
run 6000
holders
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

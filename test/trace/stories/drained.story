# Drained nodes serve last, but they serve.
nodes 200 150
at 0s start A B
at 3s drain A
at 3500ms holders
at 3500ms kill B
at 4500ms holders
----
[    0.337] A vip0 standby -> claiming: the VIP had no holder
[  150.437] A vip0 claiming -> holding: the VIP had no holder
[  150.437] A vip0 holder - -> A: the VIP had no holder
[  150.589] B vip0 holder - -> A: heartbeat received
[ 3000.253] B vip0 standby -> claiming (A): the holder is drained
[ 3005.276] A vip0 holding -> releasing (B): a higher-ranked node claims the VIP
[ 3005.336] A vip0 releasing -> standby (B): a higher-ranked node claims the VIP
[ 3005.687] B vip0 claiming -> holding (A): the holder is drained
[ 3005.687] B vip0 holder A -> B: the holder handed the VIP over
[ 3005.966] A vip0 holder A -> B: a higher-ranked node claims the VIP
= vip0: B
[ 3575.816] A vip0 standby -> claiming (B): the holder stopped responding
[ 3575.916] A vip0 claiming -> holding (B): the holder stopped responding
[ 3575.916] A vip0 holder B -> A: the holder stopped responding
= vip0: A

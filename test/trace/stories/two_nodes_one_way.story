# Two nodes, the lower does not hear the higher: after 4 T the higher gives way, and takes it back when healed.
nodes 200 100
at 0s start A B
at 3s mark
at 3s cut A > B
at 5s holders
at 5s dual
at 5s heal A > B
at 7s holders
----
[    0.337] A vip0 standby -> claiming: the VIP had no holder
[  150.437] A vip0 claiming -> holding: the VIP had no holder
[  150.437] A vip0 holder - -> A: the VIP had no holder
[  150.589] B vip0 holder - -> A: heartbeat received
[ 3120.703] B vip0 standby -> claiming (A): the holder stopped responding
[ 3120.803] B vip0 claiming -> holding (A): the holder stopped responding
[ 3120.803] B vip0 holder A -> B: the holder stopped responding
[ 3121.096] A vip0 rival - -> B: split brain: another node holds the VIP too
[ 3521.096] A vip0 holding -> releasing: another holder does not hear this node
[ 3521.096] A vip0 holder A -> B: another holder does not hear this node
[ 3521.156] A vip0 releasing -> standby: another holder does not hear this node
= vip0: B
= two holders for 400.352 ms
[ 5521.654] A vip0 standby -> claiming (B): this node outranks the holder
[ 5527.185] B vip0 holding -> releasing (A): a higher-ranked node claims the VIP
[ 5527.245] B vip0 releasing -> standby (A): a higher-ranked node claims the VIP
[ 5527.548] A vip0 claiming -> holding (B): this node outranks the holder
[ 5527.548] A vip0 holder B -> A: the holder handed the VIP over
[ 5527.685] B vip0 holder B -> A: a higher-ranked node claims the VIP
= vip0: A

# Node after node is reloaded with another order of preference: the holder stays while nothing changes for it, the
# newly preferred node takes over as one that returns, and nobody loses sight of anybody.
nodes 200 150 100
at 0s start A B C
at 3s mark
at 3s say the same again, everywhere
at 3s reload A
at 3s reload B
at 3s reload C
at 4s say C is to be preferred
at 4s priority C 250
at 4s reload C
at 5s say and then not to be the last of them
at 5s priority C 170
at 5s reload C
at 6s holders
at 6s dual
at 6s gap
----
[    0.478] A vip0 standby -> claiming: the VIP had no holder
[  150.578] A vip0 claiming -> holding: the VIP had no holder
[  150.578] A vip0 holder - -> A: the VIP had no holder
[  150.890] C vip0 holder - -> A: heartbeat received
[  150.927] B vip0 holder - -> A: heartbeat received
# the same again, everywhere
# C is to be preferred
[ 4000.000] C vip0 standby -> claiming (A): this node outranks the holder
[ 4005.660] A vip0 holding -> releasing (C): a higher-ranked node claims the VIP
[ 4005.720] A vip0 releasing -> standby (C): a higher-ranked node claims the VIP
[ 4006.139] C vip0 claiming -> holding (A): this node outranks the holder
[ 4006.139] C vip0 holder A -> C: the holder handed the VIP over
[ 4006.190] B vip0 holder A -> C: the holder handed the VIP over
[ 4006.321] A vip0 holder A -> C: a higher-ranked node claims the VIP
# and then not to be the last of them
[ 5000.100] A vip0 standby -> claiming (C): this node outranks the holder
[ 5005.288] C vip0 holding -> releasing (A): a higher-ranked node claims the VIP
[ 5005.348] C vip0 releasing -> standby (A): a higher-ranked node claims the VIP
[ 5005.676] A vip0 claiming -> holding (C): this node outranks the holder
[ 5005.676] A vip0 holder C -> A: the holder handed the VIP over
[ 5005.915] B vip0 holder C -> A: the holder handed the VIP over
[ 5005.960] C vip0 holder C -> A: a higher-ranked node claims the VIP
= vip0: A
= two holders for 0.000 ms
= no holder for 0.419 ms at most

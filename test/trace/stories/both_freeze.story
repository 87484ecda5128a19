# Engine and keeper are frozen: the address stays until they wake; the keeper removes it first of all.
nodes 200 150 100
at 0s start A B C
at 3s mark
at 3s freeze A 1s
at 6s holders
at 6s dual
----
[    0.478] A vip0 standby -> claiming: the VIP had no holder
[  150.578] A vip0 claiming -> holding: the VIP had no holder
[  150.578] A vip0 holder - -> A: the VIP had no holder
[  150.890] C vip0 holder - -> A: heartbeat received
[  150.927] B vip0 holder - -> A: heartbeat received
[ 3120.709] B vip0 standby -> claiming (A): the holder stopped responding
[ 3120.809] B vip0 claiming -> holding (A): the holder stopped responding
[ 3120.809] B vip0 holder A -> B: the holder stopped responding
[ 3121.021] C vip0 holder A -> B: the holder stopped responding
[ 4000.000] A vip0 holding -> releasing: this node stalled and missed its own deadline
[ 4000.000] A vip0 holder A -> B: this node stalled and missed its own deadline
[ 4000.060] A vip0 releasing -> standby: this node stalled and missed its own deadline
[ 4000.263] A vip0 standby -> claiming (B): this node outranks the holder
[ 4005.904] B vip0 holding -> releasing (A): a higher-ranked node claims the VIP
[ 4005.964] B vip0 releasing -> standby (A): a higher-ranked node claims the VIP
[ 4006.395] A vip0 claiming -> holding (B): this node outranks the holder
[ 4006.395] A vip0 holder B -> A: the holder handed the VIP over
[ 4006.509] C vip0 holder B -> A: the holder handed the VIP over
[ 4006.714] B vip0 holder B -> A: a higher-ranked node claims the VIP
= vip0: A
= two holders for 0.000 ms

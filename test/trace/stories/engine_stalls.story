# The holder's engine is not scheduled for 500 ms: its keeper removes the address when the others take over.
nodes 200 150 100
at 0s start A B C
at 3s mark
at 3s stall A 500ms
at 3400ms holders
at 3400ms dual
at 4400ms holders
at 4400ms dual
----
[    0.478] A vip0 standby -> claiming: the VIP had no holder
[  150.578] A vip0 claiming -> holding: the VIP had no holder
[  150.578] A vip0 holder - -> A: the VIP had no holder
[  150.890] C vip0 holder - -> A: heartbeat received
[  150.927] B vip0 holder - -> A: heartbeat received
[ 3120.709] B vip0 standby -> claiming (A): the holder stopped responding
[ 3120.809] B vip0 claiming -> holding (A): the holder stopped responding
[ 3120.809] B vip0 holder A -> B: the holder stopped responding
[ 3120.871] C vip0 holder A -> B: the holder stopped responding
= vip0: B
= two holders for 0.000 ms
[ 3500.000] A vip0 holding -> releasing: this node stalled and missed its own deadline
[ 3500.000] A vip0 holder A -> B: this node stalled and missed its own deadline
[ 3500.060] A vip0 releasing -> standby: this node stalled and missed its own deadline
[ 3500.506] A vip0 standby -> claiming (B): this node outranks the holder
[ 3505.719] B vip0 holding -> releasing (A): a higher-ranked node claims the VIP
[ 3505.779] B vip0 releasing -> standby (A): a higher-ranked node claims the VIP
[ 3506.176] A vip0 claiming -> holding (B): this node outranks the holder
[ 3506.176] A vip0 holder B -> A: the holder handed the VIP over
[ 3506.259] C vip0 holder B -> A: the holder handed the VIP over
[ 3506.468] B vip0 holder B -> A: a higher-ranked node claims the VIP
= vip0: A
= two holders for 0.000 ms

# The holder shuts down cleanly: the next has it when the kernel of the first has confirmed the removal.
nodes 200 150 100
at 0s start A B C
at 3s mark
at 3s stop A
at 4s holders
at 4s dual
at 4s gap
----
[    0.478] A vip0 standby -> claiming: the VIP had no holder
[  150.578] A vip0 claiming -> holding: the VIP had no holder
[  150.578] A vip0 holder - -> A: the VIP had no holder
[  150.890] C vip0 holder - -> A: heartbeat received
[  150.927] B vip0 holder - -> A: heartbeat received
[ 3000.000] A vip0 holding -> releasing (B): this node is shutting down
[ 3000.060] A vip0 releasing -> standby (B): this node is shutting down
[ 3000.074] B vip0 standby -> claiming (A): the holder handed the VIP over
[ 3000.462] B vip0 claiming -> holding (A): the holder handed the VIP over
[ 3000.462] B vip0 holder A -> B: the holder shut down cleanly
[ 3000.538] C vip0 holder A -> B: the holder shut down cleanly
[ 3000.739] A vip0 holder A -> B: this node is shutting down
[ 3015.060] A stopped
= vip0: B
= two holders for 0.000 ms
= no holder for 0.402 ms at most

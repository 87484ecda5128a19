# The holder shuts down cleanly: the next has it when the kernel of the first has confirmed the removal.
nodes 200 150 100
start A B C
run 3000
mark
stop A
run 1000
holders
dual
gap
----
[    0.478] A vip0 standby -> claiming: nobody held it
[  150.578] A vip0 claiming -> holding: nobody held it
[  150.578] A vip0 holder - -> A: nobody held it
[  150.890] C vip0 holder - -> A: heard from it
[  150.927] B vip0 holder - -> A: heard from it
[ 3000.000] A vip0 holding -> releasing (B): this node stops in order
[ 3000.060] A vip0 releasing -> standby (B): this node stops in order
[ 3000.074] B vip0 standby -> claiming (A): the holder handed it over
[ 3000.462] B vip0 claiming -> holding (A): the holder handed it over
[ 3000.462] B vip0 holder A -> B: its holder stopped in order
[ 3000.538] C vip0 holder A -> B: its holder stopped in order
[ 3000.739] A vip0 holder A -> B: this node stops in order
[ 3015.060] A stopped
= vip0: B
= two holders for 0.000 ms
= no holder for 0.402 ms at most

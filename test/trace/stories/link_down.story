# The interface of the holder goes down: it releases at once; the peers take over when they have missed it.
nodes 200 150 100
at 0s start A B C
at 3s mark
at 3s link A down
at 4s holders
at 4s dual
at 4s link A up
at 5s holders
at 5s dual
----
[    0.478] A vip0 standby -> claiming: the VIP had no holder
[  150.578] A vip0 claiming -> holding: the VIP had no holder
[  150.578] A vip0 holder - -> A: the VIP had no holder
[  150.890] C vip0 holder - -> A: heartbeat received
[  150.927] B vip0 holder - -> A: heartbeat received
[ 3000.000] A vip0 holding -> releasing (B): the interface went down
[ 3000.060] A vip0 releasing -> standby (B): the interface went down
[ 3100.060] A vip0 holder A -> -: the interface went down
[ 3120.709] B vip0 standby -> claiming (A): the holder stopped responding
[ 3120.809] B vip0 claiming -> holding (A): the holder stopped responding
[ 3120.809] B vip0 holder A -> B: the holder stopped responding
[ 3120.871] C vip0 holder A -> B: the holder stopped responding
= vip0: B
= two holders for 0.000 ms
[ 4000.307] A vip0 holder - -> B: the VIP had no holder
[ 4000.427] A vip0 standby -> claiming (B): this node outranks the holder
[ 4000.507] B vip0 rival A -> -: a second holder released the VIP to this node
[ 4005.921] B vip0 holding -> releasing (A): a higher-ranked node claims the VIP
[ 4005.981] B vip0 releasing -> standby (A): a higher-ranked node claims the VIP
[ 4006.232] A vip0 claiming -> holding (B): this node outranks the holder
[ 4006.232] A vip0 holder B -> A: the holder handed the VIP over
[ 4006.369] C vip0 holder B -> A: the holder handed the VIP over
[ 4006.484] B vip0 holder B -> A: a higher-ranked node claims the VIP
= vip0: A
= two holders for 0.000 ms

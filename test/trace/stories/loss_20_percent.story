# Five minutes at 20 % loss: nobody takes anything over.
nodes 200 150 100
at 0s start A B C
at 3s mark
at 3s loss 20
at 303s holders
at 303s dual
----
[    0.478] A vip0 standby -> claiming: the VIP had no holder
[  150.578] A vip0 claiming -> holding: the VIP had no holder
[  150.578] A vip0 holder - -> A: the VIP had no holder
[  150.890] C vip0 holder - -> A: heartbeat received
[  150.927] B vip0 holder - -> A: heartbeat received
= vip0: A
= two holders for 0.000 ms

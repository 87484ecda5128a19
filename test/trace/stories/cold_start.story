# Three nodes start at once: one claims, within two round trips, and nobody else.
nodes 200 150 100
at 0s start A B C
at 3s holders
at 3s dual
----
[    0.478] A vip0 standby -> claiming: the VIP had no holder
[  150.578] A vip0 claiming -> holding: the VIP had no holder
[  150.578] A vip0 holder - -> A: the VIP had no holder
[  150.890] C vip0 holder - -> A: heartbeat received
[  150.927] B vip0 holder - -> A: heartbeat received
= vip0: A
= two holders for 0.000 ms

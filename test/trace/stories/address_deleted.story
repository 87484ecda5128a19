# Another program removes the address: it is put back at once and announced.
nodes 200 150
at 0s start A B
at 3s mark
at 3s delete A
at 3100ms holders
at 3100ms gap
----
[    0.337] A vip0 standby -> claiming: the VIP had no holder
[  150.437] A vip0 claiming -> holding: the VIP had no holder
[  150.437] A vip0 holder - -> A: the VIP had no holder
[  150.589] B vip0 holder - -> A: heartbeat received
[ 3000.000] A vip0 holding -> holding: another program removed the address; restored
= vip0: A
= no holder for 0.100 ms at most

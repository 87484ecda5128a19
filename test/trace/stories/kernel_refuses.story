# The kernel of the elected node refuses: fault, the next one takes it, another try after ten seconds.
nodes 200 150 100
at 0s start A B C
at 0s refuse A 1
at 3s holders
at 3s refuse A 0
at 13s holders
----
[    0.478] A vip0 standby -> claiming: the VIP had no holder
[  150.578] A vip0 claiming -> fault: the kernel refused the address
[  150.878] B vip0 standby -> claiming: the VIP had no holder
[  300.978] B vip0 claiming -> holding: the VIP had no holder
[  300.978] B vip0 holder - -> B: the VIP had no holder
[  301.072] A vip0 holder - -> B: heartbeat received
[  301.262] C vip0 holder - -> B: heartbeat received
= vip0: B
[10150.578] A vip0 fault -> standby: retrying after a fault
[10150.578] A vip0 standby -> claiming (B): this node outranks the holder
[10156.198] B vip0 holding -> releasing (A): a higher-ranked node claims the VIP
[10156.258] B vip0 releasing -> standby (A): a higher-ranked node claims the VIP
[10156.670] A vip0 claiming -> holding (B): this node outranks the holder
[10156.670] A vip0 holder B -> A: the holder handed the VIP over
[10156.840] C vip0 holder B -> A: the holder handed the VIP over
[10156.993] B vip0 holder B -> A: a higher-ranked node claims the VIP
= vip0: A

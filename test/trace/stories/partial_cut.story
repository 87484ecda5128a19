# A cut between holder and second only; the third hears both and relays: never two holders.
nodes 200 150 100
at 0s start A B C
at 3s mark
at 3s cut A B
at 63s holders
at 63s dual
at 63s heal A B
at 66s holders
at 66s dual
----
[    0.478] A vip0 standby -> claiming: the VIP had no holder
[  150.578] A vip0 claiming -> holding: the VIP had no holder
[  150.578] A vip0 holder - -> A: the VIP had no holder
[  150.890] C vip0 holder - -> A: heartbeat received
[  150.927] B vip0 holder - -> A: heartbeat received
[10469.942] B vip0 verified -> unverified (A): the holder does not reply to probes of the VIP
= vip0: A
= two holders for 0.000 ms
= vip0: A
= two holders for 0.000 ms

# The best shuts down cleanly; when it starts again only C hears it. Who saw it leave must hear of it through C.
nodes 200 150 100
at 0s start A B C
at 3s stop A
at 6s cut A > B
at 6s start A
at 11s holders
at 11s mark
at 31s dual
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
[ 6017.835] A vip0 standby -> claiming: this node outranks the holder
[ 6017.835] A vip0 holder - -> B: heartbeat received
[ 6018.167] B vip0 holding -> releasing (A): a higher-ranked node claims the VIP
[ 6018.227] B vip0 releasing -> standby (A): a higher-ranked node claims the VIP
[ 6018.507] A vip0 claiming -> holding (B): this node outranks the holder
[ 6018.507] A vip0 holder B -> A: the holder handed the VIP over
[ 6018.564] C vip0 holder B -> A: the holder handed the VIP over
[ 6018.700] B vip0 holder B -> A: a higher-ranked node claims the VIP
[10882.987] B vip0 unknown -> unverified (A): the holder does not reply to probes of the VIP
= vip0: A
= two holders for 0.000 ms

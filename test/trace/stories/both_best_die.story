# Holder and best standby die in the same moment: the third has asked both in the same rounds.
nodes 200 150 100
members on
at 0s start A B C
at 3030ms mark
at 3030ms kill A B
at 4030ms holders
at 4030ms gap
----
[    0.241] A node B unknown -> alive: heartbeat received
[    0.257] C node B unknown -> alive: heartbeat received
[    0.389] B node A unknown -> alive: heartbeat received
[    0.399] C node A unknown -> alive: heartbeat received
[    0.447] B node C unknown -> alive: heartbeat received
[    0.478] A node C unknown -> alive: heartbeat received
[    0.478] A vip0 standby -> claiming: the VIP had no holder
[  150.578] A vip0 claiming -> holding: the VIP had no holder
[  150.578] A vip0 holder - -> A: the VIP had no holder
[  150.890] C vip0 holder - -> A: heartbeat received
[  150.927] B vip0 holder - -> A: heartbeat received
[ 3075.650] C node A alive -> suspect: missed its heartbeat
[ 3117.030] C node B alive -> dead: no reply to 12 probes
[ 3120.650] C node A suspect -> dead: no reply to 12 probes
[ 3120.650] C vip0 standby -> claiming (A): the holder stopped responding
[ 3120.750] C vip0 claiming -> holding (A): the holder stopped responding
[ 3120.750] C vip0 holder A -> C: the holder stopped responding
= vip0: C
= no holder for 90.750 ms at most

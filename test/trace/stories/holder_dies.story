# The holder's node dies: suspected after 1.25 T of silence, asked twelve times, dead after 1.7 T.
nodes 200 150 100
members on
at 0s start A B C
at 3030ms say the holder dies
at 3030ms mark
at 3030ms kill A
at 4030ms holders
at 4030ms dual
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
# the holder dies
[ 3075.650] C node A alive -> suspect: missed its heartbeat
[ 3075.709] B node A alive -> suspect: missed its heartbeat
[ 3120.650] C node A suspect -> dead: no reply to 12 probes
[ 3120.709] B node A suspect -> dead: no reply to 12 probes
[ 3120.709] B vip0 standby -> claiming (A): the holder stopped responding
[ 3120.809] B vip0 claiming -> holding (A): the holder stopped responding
[ 3120.809] B vip0 holder A -> B: the holder stopped responding
[ 3120.871] C vip0 holder A -> B: the holder stopped responding
= vip0: B
= two holders for 0.000 ms
= no holder for 90.809 ms at most

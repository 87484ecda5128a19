# The elected node dies just after the holder was found dead: vacancy, it owed a heartbeat.
nodes 200 150 100 50
members on
at 0s start A B C D
at 3030ms mark
at 3030ms kill A
at 3180ms kill B
at 4680ms holders
at 4680ms gap
----
[    0.174] B node C unknown -> alive: heartbeat received
[    0.196] D node B unknown -> alive: heartbeat received
[    0.198] C node A unknown -> alive: heartbeat received
[    0.335] B node A unknown -> alive: heartbeat received
[    0.365] A node D unknown -> alive: heartbeat received
[    0.386] C node B unknown -> alive: heartbeat received
[    0.405] A node C unknown -> alive: heartbeat received
[    0.409] A node B unknown -> alive: heartbeat received
[    0.409] A vip0 standby -> claiming: the VIP had no holder
[    0.428] B node D unknown -> alive: heartbeat received
[    0.472] C node D unknown -> alive: heartbeat received
[    0.512] D node A unknown -> alive: heartbeat received
[    0.628] D node C unknown -> alive: heartbeat received
[  150.509] A vip0 claiming -> holding: the VIP had no holder
[  150.509] A vip0 holder - -> A: the VIP had no holder
[  150.682] C vip0 holder - -> A: heartbeat received
[  150.759] D vip0 holder - -> A: heartbeat received
[  150.802] B vip0 holder - -> A: heartbeat received
[ 3075.642] D node A alive -> suspect: missed its heartbeat
[ 3075.682] B node A alive -> suspect: missed its heartbeat
[ 3075.769] C node A alive -> suspect: missed its heartbeat
[ 3120.642] D node A suspect -> dead: no reply to 12 probes
[ 3120.682] B node A suspect -> dead: no reply to 12 probes
[ 3120.682] B vip0 standby -> claiming (A): the holder stopped responding
[ 3120.769] C node A suspect -> dead: no reply to 12 probes
[ 3120.782] B vip0 claiming -> holding (A): the holder stopped responding
[ 3120.782] B vip0 holder A -> B: the holder stopped responding
[ 3120.866] D vip0 holder A -> B: the holder stopped responding
[ 3121.024] C vip0 holder A -> B: the holder stopped responding
[ 3245.866] D node B alive -> suspect: missed its heartbeat
[ 3246.024] C node B alive -> suspect: missed its heartbeat
[ 3290.866] D node B suspect -> dead: no reply to 12 probes
[ 3291.024] C node B suspect -> dead: no reply to 12 probes
[ 3291.024] C vip0 standby -> claiming (B): the holder stopped responding
[ 3291.124] C vip0 claiming -> holding (B): the holder stopped responding
[ 3291.124] C vip0 holder B -> C: the holder stopped responding
[ 3291.338] D vip0 holder B -> C: the holder stopped responding
= vip0: C
= no holder for 111.124 ms at most

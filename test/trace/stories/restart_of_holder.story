# The holder crashes and is back before it is missed: the new incarnation is confirmed, the old one is void.
nodes 200 150 100
members on
at 0s start A B C
at 3s mark
at 3s kill A
at 3020ms start A
at 4020ms holders
at 4020ms dual
at 4020ms gap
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
[ 3020.384] A node C unknown -> alive: heartbeat received
[ 3020.419] A node B unknown -> alive: heartbeat received
[ 3020.419] A vip0 standby -> claiming: the VIP had no holder
[ 3170.519] A vip0 claiming -> holding: the VIP had no holder
[ 3170.519] A vip0 holder - -> A: the VIP had no holder
= vip0: A
= two holders for 0.000 ms
= no holder for 170.519 ms at most

# Eight VIPs, equal priorities: they spread; a death moves only those of the dead node.
nodes 100 100 100
vips 8
at 0s start A B C
at 3s holders
at 3s kill A
at 4s holders
----
[    0.399] C vip1 standby -> claiming: the VIP had no holder
[    0.399] C vip5 standby -> claiming: the VIP had no holder
[    0.447] B vip0 standby -> claiming: the VIP had no holder
[    0.447] B vip3 standby -> claiming: the VIP had no holder
[    0.478] A vip2 standby -> claiming: the VIP had no holder
[    0.478] A vip4 standby -> claiming: the VIP had no holder
[    0.478] A vip6 standby -> claiming: the VIP had no holder
[    0.478] A vip7 standby -> claiming: the VIP had no holder
[  150.499] C vip1 claiming -> holding: the VIP had no holder
[  150.499] C vip1 holder - -> C: the VIP had no holder
[  150.547] B vip0 claiming -> holding: the VIP had no holder
[  150.547] B vip0 holder - -> B: the VIP had no holder
[  150.578] A vip2 claiming -> holding: the VIP had no holder
[  150.578] A vip2 holder - -> A: the VIP had no holder
[  150.599] C vip5 claiming -> holding: the VIP had no holder
[  150.599] C vip5 holder - -> C: the VIP had no holder
[  150.609] A vip1 holder - -> C: heartbeat received
[  150.647] B vip3 claiming -> holding: the VIP had no holder
[  150.647] B vip3 holder - -> B: the VIP had no holder
[  150.678] A vip4 claiming -> holding: the VIP had no holder
[  150.678] A vip4 holder - -> A: the VIP had no holder
[  150.685] B vip1 holder - -> C: heartbeat received
[  150.738] C vip2 holder - -> A: heartbeat received
[  150.760] C vip0 holder - -> B: heartbeat received
[  150.760] C vip3 holder - -> B: heartbeat received
[  150.778] A vip6 claiming -> holding: the VIP had no holder
[  150.778] A vip6 holder - -> A: the VIP had no holder
[  150.825] A vip0 holder - -> B: heartbeat received
[  150.839] B vip5 holder - -> C: heartbeat received
[  150.857] B vip2 holder - -> A: heartbeat received
[  150.878] A vip7 claiming -> holding: the VIP had no holder
[  150.878] A vip7 holder - -> A: the VIP had no holder
[  150.893] C vip4 holder - -> A: heartbeat received
[  150.893] C vip6 holder - -> A: heartbeat received
[  150.920] B vip4 holder - -> A: heartbeat received
[  150.920] B vip6 holder - -> A: heartbeat received
[  150.920] A vip5 holder - -> C: heartbeat received
[  150.954] A vip3 holder - -> B: heartbeat received
[  150.981] C vip7 holder - -> A: heartbeat received
[  151.000] B vip7 holder - -> A: heartbeat received
= vip0: B
= vip1: C
= vip2: A
= vip3: B
= vip4: A
= vip5: C
= vip6: A
= vip7: A
[ 3121.057] B vip2 standby -> claiming (A): the holder stopped responding
[ 3121.057] B vip4 standby -> claiming (A): the holder stopped responding
[ 3121.057] B vip6 standby -> claiming (A): the holder stopped responding
[ 3121.057] B vip7 standby -> claiming (A): the holder stopped responding
[ 3121.157] B vip2 claiming -> holding (A): the holder stopped responding
[ 3121.157] B vip2 holder A -> B: the holder stopped responding
[ 3121.241] C vip2 holder A -> B: the holder stopped responding
[ 3121.257] B vip4 claiming -> holding (A): the holder stopped responding
[ 3121.257] B vip4 holder A -> B: the holder stopped responding
[ 3121.357] B vip6 claiming -> holding (A): the holder stopped responding
[ 3121.357] B vip6 holder A -> B: the holder stopped responding
[ 3121.438] C vip4 holder A -> B: the holder stopped responding
[ 3121.457] B vip7 claiming -> holding (A): the holder stopped responding
[ 3121.457] B vip7 holder A -> B: the holder stopped responding
[ 3121.479] C vip6 holder A -> B: the holder stopped responding
[ 3121.643] C vip7 holder A -> B: the holder stopped responding
= vip0: B
= vip1: C
= vip2: B
= vip3: B
= vip4: B
= vip5: C
= vip6: B
= vip7: B

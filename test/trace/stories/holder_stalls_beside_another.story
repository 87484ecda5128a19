# A dies; B, who is asked with it as its standby, has VIPs of its own and is stalled just then. B beats at other
# moments than A: its keeper keeps them for one detection after B's last beat, and so long C has to wait.
nodes 100 100 100
vips 8
at 0s start A B C
at 3s kill B
at 4050ms start B
at 7050ms mark
at 7050ms kill A
at 7070ms stall B 500ms
at 7470ms holders
at 7470ms dual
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
[ 3120.767] A vip0 standby -> claiming (B): the holder stopped responding
[ 3120.819] C vip3 standby -> claiming (B): the holder stopped responding
[ 3120.867] A vip0 claiming -> holding (B): the holder stopped responding
[ 3120.867] A vip0 holder B -> A: the holder stopped responding
[ 3120.919] C vip3 claiming -> holding (B): the holder stopped responding
[ 3120.919] C vip3 holder B -> C: the holder stopped responding
[ 3120.987] A vip3 holder B -> C: the holder stopped responding
[ 3121.048] C vip0 holder B -> A: the holder stopped responding
[ 4050.297] B vip1 holder - -> C: heartbeat received
[ 4050.297] B vip3 holder - -> C: heartbeat received
[ 4050.297] B vip5 holder - -> C: heartbeat received
[ 4050.330] B vip0 standby -> claiming: this node outranks the holder
[ 4050.330] B vip0 holder - -> A: heartbeat received
[ 4050.330] B vip2 holder - -> A: heartbeat received
[ 4050.330] B vip3 standby -> claiming (C): this node outranks the holder
[ 4050.330] B vip4 holder - -> A: heartbeat received
[ 4050.330] B vip6 holder - -> A: heartbeat received
[ 4050.330] B vip7 holder - -> A: heartbeat received
[ 4055.811] A vip0 holding -> releasing (B): a higher-ranked node claims the VIP
[ 4055.847] C vip3 holding -> releasing (B): a higher-ranked node claims the VIP
[ 4055.871] A vip0 releasing -> standby (B): a higher-ranked node claims the VIP
[ 4055.907] C vip3 releasing -> standby (B): a higher-ranked node claims the VIP
[ 4056.069] B vip0 claiming -> holding (A): this node outranks the holder
[ 4056.069] B vip0 holder A -> B: the holder handed the VIP over
[ 4056.192] A vip0 holder A -> B: a higher-ranked node claims the VIP
[ 4056.313] C vip0 holder A -> B: the holder handed the VIP over
[ 4056.340] B vip3 claiming -> holding (C): this node outranks the holder
[ 4056.340] B vip3 holder C -> B: the holder handed the VIP over
[ 4056.424] C vip3 holder C -> B: a higher-ranked node claims the VIP
[ 4056.583] A vip3 holder C -> B: the holder handed the VIP over
[ 7226.017] C vip2 holder A -> -: the holder stopped responding
[ 7226.017] C vip4 holder A -> -: the holder stopped responding
[ 7226.017] C vip6 holder A -> -: the holder stopped responding
[ 7226.017] C vip7 holder A -> -: the holder stopped responding
[ 7226.420] C vip0 standby -> claiming (B): the holder stopped responding
[ 7226.420] C vip2 standby -> claiming: the VIP had no holder
[ 7226.420] C vip3 standby -> claiming (B): the holder stopped responding
[ 7226.420] C vip4 standby -> claiming: the VIP had no holder
[ 7226.420] C vip6 standby -> claiming: the VIP had no holder
[ 7226.420] C vip7 standby -> claiming: the VIP had no holder
[ 7226.520] C vip0 claiming -> holding (B): the holder stopped responding
[ 7226.520] C vip0 holder B -> C: the holder stopped responding
[ 7226.620] C vip2 claiming -> holding: the VIP had no holder
[ 7226.620] C vip2 holder - -> C: the VIP had no holder
[ 7226.720] C vip3 claiming -> holding (B): the holder stopped responding
[ 7226.720] C vip3 holder B -> C: the holder stopped responding
[ 7226.820] C vip4 claiming -> holding: the VIP had no holder
[ 7226.820] C vip4 holder - -> C: the VIP had no holder
[ 7226.920] C vip6 claiming -> holding: the VIP had no holder
[ 7226.920] C vip6 holder - -> C: the VIP had no holder
[ 7227.020] C vip7 claiming -> holding: the VIP had no holder
[ 7227.020] C vip7 holder - -> C: the VIP had no holder
= vip0: C
= vip1: C
= vip2: C
= vip3: C
= vip4: C
= vip5: C
= vip6: C
= vip7: C
= two holders for 0.000 ms

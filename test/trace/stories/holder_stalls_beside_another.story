# A dies; B, who is asked with it as its standby, has VIPs of its own and is stalled just then. B beats at other
# moments than A: its keeper keeps them for one detection after B's last beat, and so long C has to wait.
nodes 100 100 100
vips 8
start A B C
run 3000
crash B
run 1050
start B
run 3000
mark
crash A
run 20
stall B 500
run 400
holders
dual
----
[    0.399] C vip1 standby -> claiming: nobody held it
[    0.399] C vip5 standby -> claiming: nobody held it
[    0.447] B vip0 standby -> claiming: nobody held it
[    0.447] B vip3 standby -> claiming: nobody held it
[    0.478] A vip2 standby -> claiming: nobody held it
[    0.478] A vip4 standby -> claiming: nobody held it
[    0.478] A vip6 standby -> claiming: nobody held it
[    0.478] A vip7 standby -> claiming: nobody held it
[  150.499] C vip1 claiming -> holding: nobody held it
[  150.499] C vip1 holder - -> C: nobody held it
[  150.547] B vip0 claiming -> holding: nobody held it
[  150.547] B vip0 holder - -> B: nobody held it
[  150.578] A vip2 claiming -> holding: nobody held it
[  150.578] A vip2 holder - -> A: nobody held it
[  150.599] C vip5 claiming -> holding: nobody held it
[  150.599] C vip5 holder - -> C: nobody held it
[  150.609] A vip1 holder - -> C: heard from it
[  150.647] B vip3 claiming -> holding: nobody held it
[  150.647] B vip3 holder - -> B: nobody held it
[  150.678] A vip4 claiming -> holding: nobody held it
[  150.678] A vip4 holder - -> A: nobody held it
[  150.685] B vip1 holder - -> C: heard from it
[  150.738] C vip2 holder - -> A: heard from it
[  150.760] C vip0 holder - -> B: heard from it
[  150.760] C vip3 holder - -> B: heard from it
[  150.778] A vip6 claiming -> holding: nobody held it
[  150.778] A vip6 holder - -> A: nobody held it
[  150.825] A vip0 holder - -> B: heard from it
[  150.839] B vip5 holder - -> C: heard from it
[  150.857] B vip2 holder - -> A: heard from it
[  150.878] A vip7 claiming -> holding: nobody held it
[  150.878] A vip7 holder - -> A: nobody held it
[  150.893] C vip4 holder - -> A: heard from it
[  150.893] C vip6 holder - -> A: heard from it
[  150.920] B vip4 holder - -> A: heard from it
[  150.920] B vip6 holder - -> A: heard from it
[  150.920] A vip5 holder - -> C: heard from it
[  150.954] A vip3 holder - -> B: heard from it
[  150.981] C vip7 holder - -> A: heard from it
[  151.000] B vip7 holder - -> A: heard from it
[ 3120.767] A vip0 standby -> claiming (B): its holder died
[ 3120.819] C vip3 standby -> claiming (B): its holder died
[ 3120.867] A vip0 claiming -> holding (B): its holder died
[ 3120.867] A vip0 holder B -> A: its holder died
[ 3120.919] C vip3 claiming -> holding (B): its holder died
[ 3120.919] C vip3 holder B -> C: its holder died
[ 3120.987] A vip3 holder B -> C: its holder died
[ 3121.048] C vip0 holder B -> A: its holder died
[ 4050.297] B vip1 holder - -> C: heard from it
[ 4050.297] B vip3 holder - -> C: heard from it
[ 4050.297] B vip5 holder - -> C: heard from it
[ 4050.330] B vip0 standby -> claiming: this node is preferred to the holder
[ 4050.330] B vip0 holder - -> A: heard from it
[ 4050.330] B vip2 holder - -> A: heard from it
[ 4050.330] B vip3 standby -> claiming (C): this node is preferred to the holder
[ 4050.330] B vip4 holder - -> A: heard from it
[ 4050.330] B vip6 holder - -> A: heard from it
[ 4050.330] B vip7 holder - -> A: heard from it
[ 4050.506] C vip3 holding -> releasing (B): a preferred node claims it
[ 4050.550] A vip0 holding -> releasing (B): a preferred node claims it
[ 4050.566] C vip3 releasing -> standby (B): a preferred node claims it
[ 4050.610] A vip0 releasing -> standby (B): a preferred node claims it
[ 4050.719] B vip3 claiming -> holding (C): this node is preferred to the holder
[ 4050.719] B vip3 holder C -> B: the holder handed it over
[ 4050.798] C vip3 holder C -> B: a preferred node claims it
[ 4050.819] B vip0 claiming -> holding (A): this node is preferred to the holder
[ 4050.819] B vip0 holder A -> B: the holder handed it over
[ 4050.998] A vip0 holder A -> B: a preferred node claims it
[ 4050.998] A vip3 holder C -> B: the holder handed it over
[ 4051.152] C vip0 holder A -> B: the holder handed it over
[ 7220.857] C vip2 holder A -> -: its holder died
[ 7220.857] C vip4 holder A -> -: its holder died
[ 7220.857] C vip6 holder A -> -: its holder died
[ 7220.857] C vip7 holder A -> -: its holder died
[ 7220.957] C vip0 standby -> claiming (B): its holder died
[ 7220.957] C vip2 standby -> claiming: nobody held it
[ 7220.957] C vip3 standby -> claiming (B): its holder died
[ 7220.957] C vip4 standby -> claiming: nobody held it
[ 7220.957] C vip6 standby -> claiming: nobody held it
[ 7220.957] C vip7 standby -> claiming: nobody held it
[ 7221.057] C vip0 claiming -> holding (B): its holder died
[ 7221.057] C vip0 holder B -> C: its holder died
[ 7221.157] C vip2 claiming -> holding: nobody held it
[ 7221.157] C vip2 holder - -> C: nobody held it
[ 7221.257] C vip3 claiming -> holding (B): its holder died
[ 7221.257] C vip3 holder B -> C: its holder died
[ 7221.357] C vip4 claiming -> holding: nobody held it
[ 7221.357] C vip4 holder - -> C: nobody held it
[ 7221.457] C vip6 claiming -> holding: nobody held it
[ 7221.457] C vip6 holder - -> C: nobody held it
[ 7221.557] C vip7 claiming -> holding: nobody held it
[ 7221.557] C vip7 holder - -> C: nobody held it
= vip0: C
= vip1: C
= vip2: C
= vip3: C
= vip4: C
= vip5: C
= vip6: C
= vip7: C
= two holders for 0.000 ms

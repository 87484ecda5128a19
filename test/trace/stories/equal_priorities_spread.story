# Eight VIPs, equal priorities: they spread; a death moves only those of the dead node.
nodes 100 100 100
vips 8
start A B C
run 3000
holders
crash A
run 1000
holders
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
= vip0: B
= vip1: C
= vip2: A
= vip3: B
= vip4: A
= vip5: C
= vip6: A
= vip7: A
[ 3121.057] B vip2 standby -> claiming (A): its holder died
[ 3121.057] B vip4 standby -> claiming (A): its holder died
[ 3121.057] B vip6 standby -> claiming (A): its holder died
[ 3121.057] B vip7 standby -> claiming (A): its holder died
[ 3121.157] B vip2 claiming -> holding (A): its holder died
[ 3121.157] B vip2 holder A -> B: its holder died
[ 3121.241] C vip2 holder A -> B: its holder died
[ 3121.257] B vip4 claiming -> holding (A): its holder died
[ 3121.257] B vip4 holder A -> B: its holder died
[ 3121.357] B vip6 claiming -> holding (A): its holder died
[ 3121.357] B vip6 holder A -> B: its holder died
[ 3121.438] C vip4 holder A -> B: its holder died
[ 3121.457] B vip7 claiming -> holding (A): its holder died
[ 3121.457] B vip7 holder A -> B: its holder died
[ 3121.479] C vip6 holder A -> B: its holder died
[ 3121.643] C vip7 holder A -> B: its holder died
= vip0: B
= vip1: C
= vip2: B
= vip3: B
= vip4: B
= vip5: C
= vip6: B
= vip7: B

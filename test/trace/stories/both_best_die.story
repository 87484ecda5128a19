# Holder and best standby die in the same moment: the third has asked both in the same rounds.
nodes 200 150 100
members on
start A B C
run 3030
mark
crash A B
run 1000
holders
gap
----
[    0.241] A node B unknown -> alive: heard from it
[    0.257] C node B unknown -> alive: heard from it
[    0.389] B node A unknown -> alive: heard from it
[    0.399] C node A unknown -> alive: heard from it
[    0.447] B node C unknown -> alive: heard from it
[    0.478] A node C unknown -> alive: heard from it
[    0.478] A vip0 standby -> claiming: nobody held it
[  150.578] A vip0 claiming -> holding: nobody held it
[  150.578] A vip0 holder - -> A: nobody held it
[  150.890] C vip0 holder - -> A: heard from it
[  150.927] B vip0 holder - -> A: heard from it
[ 3075.650] C node A alive -> suspect: missed its heartbeat
[ 3117.030] C node B alive -> dead: twelve rounds of questions stayed without an answer
[ 3120.650] C node A suspect -> dead: twelve rounds of questions stayed without an answer
[ 3120.650] C vip0 standby -> claiming (A): its holder died
[ 3120.750] C vip0 claiming -> holding (A): its holder died
[ 3120.750] C vip0 holder A -> C: its holder died
= vip0: C
= no holder for 90.750 ms at most

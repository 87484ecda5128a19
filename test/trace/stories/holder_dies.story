# The holder's node dies: suspected after 1.25 T of silence, asked twelve times, dead after 2 T.
nodes 200 150 100
members on
start A B C
run 3030
say the holder dies
mark
crash A
run 1000
holders
dual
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
# the holder dies
[ 3075.650] C node A alive -> suspect: missed its heartbeat
[ 3075.709] B node A alive -> suspect: missed its heartbeat
[ 3120.650] C node A suspect -> dead: twelve rounds of questions stayed without an answer
[ 3120.709] B node A suspect -> dead: twelve rounds of questions stayed without an answer
[ 3120.709] B vip0 standby -> claiming (A): its holder died
[ 3120.809] B vip0 claiming -> holding (A): its holder died
[ 3120.809] B vip0 holder A -> B: its holder died
[ 3120.871] C vip0 holder A -> B: its holder died
= vip0: B
= two holders for 0.000 ms
= no holder for 90.809 ms at most

# The holder crashes and is back before it is missed: the new incarnation is confirmed, the old one is void.
nodes 200 150 100
members on
start A B C
run 3000
mark
crash A
run 20
start A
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
[ 3020.384] A node C unknown -> alive: heard from it
[ 3020.419] A node B unknown -> alive: heard from it
[ 3020.419] A vip0 standby -> claiming: nobody held it
[ 3170.519] A vip0 claiming -> holding: nobody held it
[ 3170.519] A vip0 holder - -> A: nobody held it
= vip0: A
= two holders for 0.000 ms
= no holder for 170.519 ms at most

# Three nodes start at once: one claims, within two round trips, and nobody else.
nodes 200 150 100
start A B C
run 3000
holders
dual
----
[    0.478] A vip0 standby -> claiming: nobody held it
[  150.578] A vip0 claiming -> holding: nobody held it
[  150.578] A vip0 holder - -> A: nobody held it
[  150.890] C vip0 holder - -> A: heard from it
[  150.927] B vip0 holder - -> A: heard from it
= vip0: A
= two holders for 0.000 ms

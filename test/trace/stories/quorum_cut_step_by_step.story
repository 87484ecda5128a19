# Mode quorum, two nodes and a witness: the holder is cut off from one, then from the other. The second
# has to wait until the witness is free, and asks exactly then.
nodes 200 100 50
mode quorum
witness C
start A B C
run 12000
cut A B
run 1000
mark
cut A C
run 2000
holders
dual
gap
----
[    0.447] B vip0 standby -> claiming: nobody held it
[    0.538] A vip0 standby -> claiming: nobody held it
[    0.860] B vip0 claiming -> standby: another node is elected
[10000.854] A vip0 claiming -> holding: nobody held it
[10000.854] A vip0 holder - -> A: nobody held it
[10000.964] C vip0 holder - -> A: heard from it
[10001.130] B vip0 holder - -> A: heard from it
[13100.003] B vip0 standby -> claiming (A): its holder died
[13250.954] A vip0 holding -> releasing: the majority of the voters was lost
[13251.014] A vip0 releasing -> standby: the majority of the voters was lost
[13251.014] A vip0 standby -> claiming: nobody held it
[13331.320] B vip0 claiming -> holding (A): its holder died
[13331.320] B vip0 holder A -> B: its holder died
[13331.376] C vip0 holder A -> B: its holder died
[13401.014] A vip0 claiming -> standby: a majority of the voters did not grant it
[13501.014] A vip0 holder A -> -: a majority of the voters did not grant it
= vip0: B
= two holders for 0.000 ms
= no holder for 80.306 ms at most

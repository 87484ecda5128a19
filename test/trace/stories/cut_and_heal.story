# The holder is cut off for 250 ms: both serve their side; healed, the lower releases at once, the other announces again.
nodes 200 150 100
start A B C
run 10050
announcements A
mark
cut A B
cut A C
run 250
holders
heal A B
heal A C
say healed
run 100
holders
dual
announcements A
----
[    0.478] A vip0 standby -> claiming: nobody held it
[  150.578] A vip0 claiming -> holding: nobody held it
[  150.578] A vip0 holder - -> A: nobody held it
[  150.890] C vip0 holder - -> A: heard from it
[  150.927] B vip0 holder - -> A: heard from it
= A announced 5 times
[10120.918] B vip0 standby -> claiming (A): its holder died
[10121.018] B vip0 claiming -> holding (A): its holder died
[10121.018] B vip0 holder A -> B: its holder died
[10121.237] C vip0 holder A -> B: its holder died
= vip0: A B
# healed
[10321.238] A vip0 rival - -> B: another node holds it too
[10321.859] B vip0 rival - -> A: another node holds it too
[10321.859] B vip0 holding -> releasing (A): a preferred node holds it too
[10321.859] B vip0 holder B -> A: a preferred node holds it too
[10321.910] A vip0 rival B -> -: no other node holds it any more
[10321.919] B vip0 releasing -> standby (A): a preferred node holds it too
[10351.013] C vip0 holder B -> A: the holder handed it over
= vip0: A
= two holders for 200.901 ms
= A announced 9 times

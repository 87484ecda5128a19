# Drained nodes serve last, but they serve.
nodes 200 150
start A B
run 3000
condition A drained
run 500
holders
crash B
run 1000
holders
----
[    0.337] A vip0 standby -> claiming: nobody held it
[  150.437] A vip0 claiming -> holding: nobody held it
[  150.437] A vip0 holder - -> A: nobody held it
[  150.589] B vip0 holder - -> A: heard from it
[ 3000.253] B vip0 standby -> claiming (A): the holder is drained
[ 3000.511] A vip0 holding -> releasing (B): a preferred node claims it
[ 3000.571] A vip0 releasing -> standby (B): a preferred node claims it
[ 3000.781] B vip0 claiming -> holding (A): the holder is drained
[ 3000.781] B vip0 holder A -> B: the holder handed it over
[ 3001.059] A vip0 holder A -> B: a preferred node claims it
= vip0: B
[ 3570.992] A vip0 standby -> claiming (B): its holder died
[ 3571.092] A vip0 claiming -> holding (B): its holder died
[ 3571.092] A vip0 holder B -> A: its holder died
= vip0: A

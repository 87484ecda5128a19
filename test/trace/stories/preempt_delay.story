# preempt_delay: the preferred node returns and takes it two seconds later; if the holder dies before, at once.
nodes 200 150 100
preempt_delay 2000
start B C
run 3000
start A
run 1500
holders
run 1500
holders
say and once more with the holder dying meanwhile
crash A
run 3000
start A
run 500
crash B
run 500
holders
----
[  200.000] B vip0 standby -> claiming: nobody held it
[  350.100] B vip0 claiming -> holding: nobody held it
[  350.100] B vip0 holder - -> B: nobody held it
[  350.349] C vip0 holder - -> B: heard from it
[ 3000.367] A vip0 holder - -> B: heard from it
= vip0: B
[ 5000.379] A vip0 standby -> claiming (B): this node is preferred to the holder
[ 5000.682] B vip0 holding -> releasing (A): a preferred node claims it
[ 5000.742] B vip0 releasing -> standby (A): a preferred node claims it
[ 5000.978] A vip0 claiming -> holding (B): this node is preferred to the holder
[ 5000.978] A vip0 holder B -> A: the holder handed it over
[ 5001.035] C vip0 holder B -> A: the holder handed it over
[ 5001.159] B vip0 holder B -> A: a preferred node claims it
= vip0: A
# and once more with the holder dying meanwhile
[ 6071.286] B vip0 standby -> claiming (A): its holder died
[ 6071.386] B vip0 claiming -> holding (A): its holder died
[ 6071.386] B vip0 holder A -> B: its holder died
[ 6071.443] C vip0 holder A -> B: its holder died
[ 9000.448] A vip0 holder - -> B: heard from it
[ 9641.464] A vip0 standby -> claiming (B): its holder died
[ 9641.564] A vip0 claiming -> holding (B): its holder died
[ 9641.564] A vip0 holder B -> A: its holder died
[ 9641.820] C vip0 holder B -> A: its holder died
= vip0: A

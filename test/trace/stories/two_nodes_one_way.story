# Two nodes, the lower does not hear the higher: after 4 T the higher gives way, and takes it back when healed.
nodes 200 100
start A B
run 3000
mark
cut A > B
run 2000
holders
dual
heal A > B
run 2000
holders
----
[    0.337] A vip0 standby -> claiming: nobody held it
[  150.437] A vip0 claiming -> holding: nobody held it
[  150.437] A vip0 holder - -> A: nobody held it
[  150.589] B vip0 holder - -> A: heard from it
[ 3120.703] B vip0 standby -> claiming (A): its holder died
[ 3120.803] B vip0 claiming -> holding (A): its holder died
[ 3120.803] B vip0 holder A -> B: its holder died
[ 3121.096] A vip0 rival - -> B: another node holds it too
[ 3521.096] A vip0 holding -> releasing: another holder does not hear this node
[ 3521.156] A vip0 releasing -> standby: another holder does not hear this node
[ 3521.156] A vip0 holder A -> B: another holder does not hear this node
= vip0: B
= two holders for 400.352 ms
[ 5521.688] A vip0 standby -> claiming (B): this node is preferred to the holder
[ 5521.756] B vip0 holding -> releasing (A): a preferred node claims it
[ 5521.816] B vip0 releasing -> standby (A): a preferred node claims it
[ 5522.135] A vip0 claiming -> holding (B): this node is preferred to the holder
[ 5522.135] A vip0 holder B -> A: the holder handed it over
[ 5522.255] B vip0 holder B -> A: a preferred node claims it
= vip0: A

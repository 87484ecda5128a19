# A - B - C - D in a line: each hears only its neighbours. One holder, also after it has restarted.
nodes 200 150 100 50
start
cut A C
cut A D
cut B D
start A B C D
run 5000
holders
mark
run 20000
holders
dual
crash A
run 3000
start A
run 5000
holders
----
[   34.883] A vip0 standby -> claiming: nobody held it
[  184.983] A vip0 claiming -> holding: nobody held it
[  184.983] A vip0 holder - -> A: nobody held it
[  185.103] B vip0 holder - -> A: heard from it
[  185.219] C vip0 holder - -> A: heard from it
[  185.422] D vip0 holder - -> A: heard from it
[ 4312.548] D vip0 unknown -> unverified (A): asked on the wire who has the address, the holder does not answer
[ 4550.108] C vip0 unknown -> unverified (A): asked on the wire who has the address, the holder does not answer
= vip0: A
= vip0: A
= two holders for 0.000 ms
[25155.134] B vip0 standby -> claiming (A): its holder died
[25155.234] B vip0 claiming -> holding (A): its holder died
[25155.234] B vip0 holder A -> B: its holder died
[25155.313] C vip0 holder A -> B: its holder died
[25155.579] D vip0 holder A -> B: its holder died
[28000.553] A vip0 holder - -> B: heard from it
[28018.219] A vip0 standby -> claiming (B): this node is preferred to the holder
[28018.313] B vip0 holding -> releasing (A): a preferred node claims it
[28018.373] B vip0 releasing -> standby (A): a preferred node claims it
[28018.593] A vip0 claiming -> holding (B): this node is preferred to the holder
[28018.593] A vip0 holder B -> A: the holder handed it over
[28018.755] B vip0 holder B -> A: a preferred node claims it
[28018.880] C vip0 holder B -> A: the holder handed it over
[28019.062] D vip0 holder B -> A: the holder handed it over
[32173.984] C vip0 unknown -> unverified (A): asked on the wire who has the address, the holder does not answer
[32467.106] D vip0 unknown -> unverified (A): asked on the wire who has the address, the holder does not answer
= vip0: A

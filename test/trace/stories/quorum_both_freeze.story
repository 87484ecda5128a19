# Mode quorum with a lease of kernel_lease + 1 s: engine and keeper of the holder are frozen together, and
# the kernel has forgotten the address before anybody else has the votes.
nodes 200 150 100
mode quorum
lease 3000
start A B C
run 12000
mark
freeze A 8000
run 7000
holders
dual
gap
run 6000
holders
----
[    0.447] B vip0 standby -> claiming: nobody held it
[    0.538] A vip0 standby -> claiming: nobody held it
[    0.598] C vip0 standby -> claiming: nobody held it
[    0.624] C vip0 claiming -> standby: another node is elected
[    0.860] B vip0 claiming -> standby: another node is elected
[10000.906] A vip0 claiming -> holding: nobody held it
[10000.906] A vip0 holder - -> A: nobody held it
[10000.966] B vip0 holder - -> A: heard from it
[10001.214] C vip0 holder - -> A: heard from it
[12071.043] B vip0 standby -> claiming (A): its holder died
[14902.751] B vip0 claiming -> holding (A): its holder died
[14902.751] B vip0 holder A -> B: its holder died
[14902.907] C vip0 holder A -> B: its holder died
= vip0: B
= two holders for 0.000 ms
= no holder for 2902.751 ms at most
[20000.000] A vip0 holding -> releasing: this node missed its own deadline and the keeper removed the address
[20000.053] B vip0 holder B -> A: its holder died
[20000.060] A vip0 releasing -> standby: this node missed its own deadline and the keeper removed the address
[20000.060] A vip0 holder A -> B: this node missed its own deadline and the keeper removed the address
[20000.305] B vip0 holder A -> B: the holder handed it over
[20000.581] A vip0 standby -> claiming (B): this node is preferred to the holder
[20000.785] B vip0 holding -> releasing (A): a preferred node claims it
[20000.845] B vip0 releasing -> standby (A): a preferred node claims it
[20001.113] A vip0 claiming -> holding (B): this node is preferred to the holder
[20001.113] A vip0 holder B -> A: the holder handed it over
[20001.167] B vip0 holder B -> A: a preferred node claims it
[20001.410] C vip0 holder B -> A: the holder handed it over
= vip0: A

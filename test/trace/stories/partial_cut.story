# A cut between holder and second only; the third hears both and relays: never two holders.
nodes 200 150 100
start A B C
run 3000
mark
cut A B
run 60000
holders
dual
heal A B
run 3000
holders
dual
----
[    0.478] A vip0 standby -> claiming: nobody held it
[  150.578] A vip0 claiming -> holding: nobody held it
[  150.578] A vip0 holder - -> A: nobody held it
[  150.890] C vip0 holder - -> A: heard from it
[  150.927] B vip0 holder - -> A: heard from it
[10469.942] B vip0 verified -> unverified (A): asked on the wire who has the address, the holder does not answer
= vip0: A
= two holders for 0.000 ms
= vip0: A
= two holders for 0.000 ms

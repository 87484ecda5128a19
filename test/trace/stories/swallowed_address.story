# A network lets heartbeats through and drops what speaks for the VIP: every standby says so, and when the holder can be reached again.
nodes 200 150 100
start A B C
run 10000
verified A
verified C
say from now on the address is swallowed
swallow on
run 30000
verified A
verified B
say a holder that was handed it is asked for again
condition A drained
run 1000
verified A
run 10000
verified A
swallow off
run 30000
verified A
verified C
----
[    0.478] A vip0 standby -> claiming: nobody held it
[  150.578] A vip0 claiming -> holding: nobody held it
[  150.578] A vip0 holder - -> A: nobody held it
[  150.890] C vip0 holder - -> A: heard from it
[  150.927] B vip0 holder - -> A: heard from it
= A sees it verified by B C, unverified by
= C sees it verified by B C, unverified by
# from now on the address is swallowed
[18547.434] C vip0 verified -> unverified (A): asked on the wire who has the address, the holder does not answer
[25064.454] B vip0 verified -> unverified (A): asked on the wire who has the address, the holder does not answer
= A sees it verified by, unverified by B C
= B sees it verified by, unverified by B C
# a holder that was handed it is asked for again
[40000.138] B vip0 standby -> claiming (A): the holder is drained
[40000.265] A vip0 holding -> releasing (B): a preferred node claims it
[40000.325] A vip0 releasing -> standby (B): a preferred node claims it
[40000.610] B vip0 claiming -> holding (A): the holder is drained
[40000.610] B vip0 holder A -> B: the holder handed it over
[40000.780] C vip0 holder A -> B: the holder handed it over
[40000.864] A vip0 holder A -> B: a preferred node claims it
= A sees it verified by, unverified by
[44237.111] A vip0 unknown -> unverified (B): asked on the wire who has the address, the holder does not answer
[44972.533] C vip0 unknown -> unverified (B): asked on the wire who has the address, the holder does not answer
= A sees it verified by, unverified by A C
[51564.190] A vip0 unverified -> verified (B): the holder answers on the wire
[61059.776] C vip0 unverified -> verified (B): the holder answers on the wire
= A sees it verified by A C, unverified by
= C sees it verified by A C, unverified by

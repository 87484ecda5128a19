# A network lets heartbeats through and drops what speaks for the VIP: every standby says so, and when the holder can be reached again.
nodes 200 150 100
at 0s start A B C
at 10s verified A
at 10s verified C
at 10s say from now on the address is swallowed
at 10s swallow on
at 40s verified A
at 40s verified B
at 40s say a holder that was handed it is asked for again
at 40s drain A
at 41s verified A
at 51s verified A
at 51s swallow off
at 81s verified A
at 81s verified C
----
[    0.478] A vip0 standby -> claiming: the VIP had no holder
[  150.578] A vip0 claiming -> holding: the VIP had no holder
[  150.578] A vip0 holder - -> A: the VIP had no holder
[  150.890] C vip0 holder - -> A: heartbeat received
[  150.927] B vip0 holder - -> A: heartbeat received
= A sees it verified by B C, unverified by
= C sees it verified by B C, unverified by
# from now on the address is swallowed
[18547.434] C vip0 verified -> unverified (A): the holder does not reply to probes of the VIP
[22051.069] B vip0 verified -> unverified (A): the holder does not reply to probes of the VIP
= A sees it verified by, unverified by B C
= B sees it verified by, unverified by B C
# a holder that was handed it is asked for again
[40000.138] B vip0 standby -> claiming (A): the holder is drained
[40005.410] A vip0 holding -> releasing (B): a higher-ranked node claims the VIP
[40005.470] A vip0 releasing -> standby (B): a higher-ranked node claims the VIP
[40005.911] B vip0 claiming -> holding (A): the holder is drained
[40005.911] B vip0 holder A -> B: the holder handed the VIP over
[40005.993] A vip0 holder A -> B: a higher-ranked node claims the VIP
[40006.222] C vip0 holder A -> B: the holder handed the VIP over
= A sees it verified by, unverified by
[44446.680] C vip0 unknown -> unverified (B): the holder does not reply to probes of the VIP
[44995.060] A vip0 unknown -> unverified (B): the holder does not reply to probes of the VIP
= A sees it verified by, unverified by A C
[56345.653] A vip0 unverified -> verified (B): the holder replies to probes of the VIP
[61514.635] C vip0 unverified -> verified (B): the holder replies to probes of the VIP
= A sees it verified by A C, unverified by
= C sees it verified by A C, unverified by

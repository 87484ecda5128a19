# A - B - C - D in a line: each hears only its neighbours. One holder, also after it has restarted.
nodes 200 150 100 50
at 0s cut A C
at 0s cut A D
at 0s cut B D
at 0s start A B C D
at 5s holders
at 5s mark
at 25s holders
at 25s dual
at 25s kill A
at 28s start A
at 33s holders
----
[   34.883] A vip0 standby -> claiming: the VIP had no holder
[  184.983] A vip0 claiming -> holding: the VIP had no holder
[  184.983] A vip0 holder - -> A: the VIP had no holder
[  185.103] B vip0 holder - -> A: heartbeat received
[  185.219] C vip0 holder - -> A: heartbeat received
[  185.422] D vip0 holder - -> A: heartbeat received
[ 4312.548] D vip0 unknown -> unverified (A): the holder does not reply to probes of the VIP
[ 4550.108] C vip0 unknown -> unverified (A): the holder does not reply to probes of the VIP
= vip0: A
= vip0: A
= two holders for 0.000 ms
[25155.174] B vip0 standby -> claiming (A): the holder stopped responding
[25155.274] B vip0 claiming -> holding (A): the holder stopped responding
[25155.274] B vip0 holder A -> B: the holder stopped responding
[25155.353] C vip0 holder A -> B: the holder stopped responding
[25155.619] D vip0 holder A -> B: the holder stopped responding
[28000.508] A vip0 holder - -> B: heartbeat received
[28018.324] A vip0 standby -> claiming (B): this node outranks the holder
[28018.662] B vip0 holding -> releasing (A): a higher-ranked node claims the VIP
[28018.722] B vip0 releasing -> standby (A): a higher-ranked node claims the VIP
[28019.084] A vip0 claiming -> holding (B): this node outranks the holder
[28019.084] A vip0 holder B -> A: the holder handed the VIP over
[28019.190] B vip0 holder B -> A: a higher-ranked node claims the VIP
[28019.406] C vip0 holder B -> A: the holder handed the VIP over
[28019.749] D vip0 holder B -> A: the holder handed the VIP over
[32059.682] C vip0 unknown -> unverified (A): the holder does not reply to probes of the VIP
[32817.761] D vip0 unknown -> unverified (A): the holder does not reply to probes of the VIP
= vip0: A

# Mode quorum, two nodes: the other voter is restarted. Its host knows for how long it may have voted; a
# host that was booted does not, and its daemon abstains for 10 s.
nodes 200 150 100
mode quorum
at 0s start A B C
at 12s mark
at 12s vanish B
at 12500ms start B
at 13s say the holder dies while B abstains no more
at 13s kill A
at 14500ms holders
at 14500ms dual
at 14500ms say now the host of C is booted, and A with it
at 14500ms kill C
at 14500ms start C
at 14500ms start A
at 17500ms holders
at 25500ms holders
at 25500ms dual
----
[    0.447] B vip0 standby -> claiming: the VIP had no holder
[    0.538] A vip0 standby -> claiming: the VIP had no holder
[    0.598] C vip0 standby -> claiming: the VIP had no holder
[    0.624] C vip0 claiming -> standby: another node is elected
[    0.860] B vip0 claiming -> standby: another node is elected
[10000.906] A vip0 claiming -> holding: the VIP had no holder
[10000.906] A vip0 holder - -> A: the VIP had no holder
[10000.966] B vip0 holder - -> A: heartbeat received
[10001.214] C vip0 holder - -> A: heartbeat received
[12500.322] B vip0 holder - -> A: heartbeat received
# the holder dies while B abstains no more
[13071.022] B vip0 standby -> claiming (A): the holder stopped responding
[13202.265] B vip0 claiming -> holding (A): the holder stopped responding
[13202.265] B vip0 holder A -> B: the holder stopped responding
[13202.587] C vip0 holder A -> B: the holder stopped responding
= vip0: B
= two holders for 0.000 ms
# now the host of C is booted, and A with it
[14500.344] A vip0 holder - -> B: heartbeat received
[14500.545] C vip0 holder - -> B: heartbeat received
[14500.558] A vip0 standby -> claiming (B): this node outranks the holder
[14723.464] B vip0 holding -> releasing: the quorum was lost
[14723.524] B vip0 releasing -> standby: the quorum was lost
= vip0:
[24500.658] A vip0 claiming -> holding (B): this node outranks the holder
[24500.658] A vip0 holder B -> A: the holder handed the VIP over
[24500.847] B vip0 holder B -> A: the quorum was lost
[24500.872] C vip0 holder B -> A: the holder handed the VIP over
= vip0: A
= two holders for 0.000 ms

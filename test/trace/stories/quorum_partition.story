# Mode quorum, five nodes: the holder is cut off with one other; it gives up before others take over,
# and gets it back when the partition has healed.
nodes 250 200 150 100 50
mode quorum
start A B C D E
run 12000
mark
say A and B are cut off from C, D and E
cut A C
cut A D
cut A E
cut B C
cut B D
cut B E
run 3000
holders
dual
gap
say the partition has healed
heal A C
heal A D
heal A E
heal B C
heal B D
heal B E
run 3000
holders
dual
gap
----
[    0.597] B vip0 standby -> claiming: the VIP had no holder
[    0.606] D vip0 standby -> claiming: the VIP had no holder
[    0.653] E vip0 standby -> claiming: the VIP had no holder
[    0.670] C vip0 standby -> claiming: the VIP had no holder
[    0.732] D vip0 claiming -> standby: another node is elected
[    0.734] E vip0 claiming -> standby: another node is elected
[    0.770] C vip0 claiming -> standby: another node is elected
[    0.770] A vip0 standby -> claiming: the VIP had no holder
[    0.963] B vip0 claiming -> standby: another node is elected
[10001.339] A vip0 claiming -> holding: the VIP had no holder
[10001.339] A vip0 holder - -> A: the VIP had no holder
[10001.466] D vip0 holder - -> A: heartbeat received
[10001.516] E vip0 holder - -> A: heartbeat received
[10001.570] B vip0 holder - -> A: heartbeat received
[10001.632] C vip0 holder - -> A: heartbeat received
# A and B are cut off from C, D and E
[12071.467] C vip0 standby -> claiming (A): the holder stopped responding
[12222.532] A vip0 holding -> releasing: the quorum was lost
[12222.592] A vip0 releasing -> standby: the quorum was lost
[12222.592] A vip0 standby -> claiming: the VIP had no holder
[12302.753] C vip0 claiming -> holding (A): the holder stopped responding
[12302.753] C vip0 holder A -> C: the holder stopped responding
[12302.925] D vip0 holder A -> C: the holder stopped responding
[12303.059] E vip0 holder A -> C: the holder stopped responding
[12372.592] A vip0 claiming -> standby: no majority voted for this node
[12372.832] B vip0 standby -> claiming (A): the VIP had no holder
[12522.832] B vip0 claiming -> standby: no majority voted for this node
[12622.832] B vip0 holder A -> -: the holder handed the VIP over
[12623.018] A vip0 holder A -> -: no majority voted for this node
= vip0: C
= two holders for 0.000 ms
= no holder for 80.161 ms at most
# the partition has healed
[15003.215] B vip0 standby -> claiming: this node outranks the holder
[15003.215] B vip0 holder - -> C: the VIP had no holder
[15003.265] C vip0 holding -> releasing (B): a higher-ranked node claims the VIP
[15003.296] A vip0 holder - -> C: the VIP had no holder
[15003.325] C vip0 releasing -> standby (B): a higher-ranked node claims the VIP
[15003.620] B vip0 claiming -> holding (C): this node outranks the holder
[15003.620] B vip0 holder C -> B: the holder handed the VIP over
[15003.688] E vip0 holder C -> B: the holder handed the VIP over
[15003.742] A vip0 standby -> claiming (C): the VIP had no holder
[15003.774] C vip0 holder C -> B: a higher-ranked node claims the VIP
[15003.839] B vip0 holding -> releasing (A): a higher-ranked node claims the VIP
[15003.899] B vip0 releasing -> standby (A): a higher-ranked node claims the VIP
[15003.958] D vip0 holder C -> B: the holder handed the VIP over
[15003.962] A vip0 holder C -> B: the holder handed the VIP over
[15004.277] A vip0 claiming -> holding (B): the VIP had no holder
[15004.277] A vip0 holder B -> A: the holder handed the VIP over
[15004.350] B vip0 holder B -> A: a higher-ranked node claims the VIP
[15004.452] C vip0 holder B -> A: the holder handed the VIP over
[15004.535] D vip0 holder B -> A: the holder handed the VIP over
[15004.591] E vip0 holder B -> A: the holder handed the VIP over
= vip0: A
= two holders for 0.000 ms
= no holder for 80.161 ms at most

# SPDX-License-Identifier: MIT
"""The products that a situation can run with."""
import pathlib

from lab import daemon, earlier, network
from versus import model


class Vipgossip12(daemon.Vipgossip):
    label = model.V1_2

    def __init__(self, host: network.Host, directory: pathlib.Path) -> None:
        super().__init__(host, directory)
        self.programs = earlier.programs(earlier.V1_2)


BY_LABEL: dict[str, type[daemon.Product]] = {**daemon.PRODUCTS, Vipgossip12.label: Vipgossip12}
